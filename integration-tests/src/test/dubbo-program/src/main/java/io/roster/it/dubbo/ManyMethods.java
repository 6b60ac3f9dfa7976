// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.dubbo;

/** Makes an interface wide: these names alone have more than 1,024 characters. */
public interface ManyMethods {

    default void findOrdersByCustomerAndRegionAndDeliveryDateAndStatus() {}

    default void findInvoicesByCustomerAndRegionAndDeliveryDateAndStatus() {}

    default void findPaymentsByCustomerAndRegionAndDeliveryDateAndStatus() {}

    default void findShipmentsByCustomerAndRegionAndDeliveryDateAndStatus() {}

    default void countOrdersByCustomerAndRegionAndDeliveryDateAndStatus() {}

    default void countInvoicesByCustomerAndRegionAndDeliveryDateAndStatus() {}

    default void countPaymentsByCustomerAndRegionAndDeliveryDateAndStatus() {}

    default void countShipmentsByCustomerAndRegionAndDeliveryDateAndStatus() {}

    default void exportOrdersByCustomerAndRegionAndDeliveryDateAndStatus() {}

    default void exportInvoicesByCustomerAndRegionAndDeliveryDateAndStatus() {}

    default void exportPaymentsByCustomerAndRegionAndDeliveryDateAndStatus() {}

    default void exportShipmentsByCustomerAndRegionAndDeliveryDateAndStatus() {}

    default void archiveOrdersByCustomerAndRegionAndDeliveryDateAndStatus() {}

    default void archiveInvoicesByCustomerAndRegionAndDeliveryDateAndStatus() {}

    default void archivePaymentsByCustomerAndRegionAndDeliveryDateAndStatus() {}

    default void archiveShipmentsByCustomerAndRegionAndDeliveryDateAndStatus() {}

    default void cancelOrdersByCustomerAndRegionAndDeliveryDateAndStatus() {}

    default void cancelInvoicesByCustomerAndRegionAndDeliveryDateAndStatus() {}

    default void cancelPaymentsByCustomerAndRegionAndDeliveryDateAndStatus() {}

    default void cancelShipmentsByCustomerAndRegionAndDeliveryDateAndStatus() {}
}
