// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.roster.bench.ceiling.RecordedResponse;
import io.roster.bench.load.BenchClient;
import io.roster.bench.load.ClientGroup;
import io.roster.bench.wire.Address;
import io.roster.bench.wire.Lifetime;
import io.roster.bench.wire.NacosProtocol;
import io.roster.bench.wire.WireProtocol;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/** Records the responses of a real server to each kind of request, for the ceiling server. Used by one thread. */
final class ResponseRecorder {

    /** The maximum number of merged changes whose push is recorded. */
    private static final int MERGED_CHANGES = 32;

    private final ClientGroup group;
    private final BenchClient client;
    private final List<RecordedResponse> recorded = new ArrayList<>();
    private final List<byte[]> received = Collections.synchronizedList(new ArrayList<>());

    private ResponseRecorder(ClientGroup group) {
        this.group = group;
        this.client = group.open();
    }

    /** Records all responses that the ceiling server needs for a workload. */
    static List<RecordedResponse> record(MeasuredServer server, Workload workload, Plan plan) {
        WireProtocol wire = server.wire().forRecording();
        try (ClientGroup group = new ClientGroup(wire, server.address(), server.loops(), 1)) {
            return new ResponseRecorder(group).record(workload, plan);
        }
    }

    private List<RecordedResponse> record(Workload workload, Plan plan) {
        WireProtocol wire = group.wire();
        int listLength = workload.recordedListLength(plan, wire);
        String service = Names.service(0);
        String other = Names.service(1);
        Address address = Address.of(listLength);
        record(wire.hello(Lifetime.CONNECTION), 1);
        record(
                wire.registerAll(Names.service(2), List.of(address), Names.version(0))
                        .get(0),
                0);
        record(wire.register(other, address, Names.version(0)), 0);
        record(wire.heartbeat(other, address), 0);
        record(wire.deregister(other, address), 0);
        BenchClient publisher = InitialInstances.register(group, 1, listLength);
        record(wire.query(service), 0);
        record(wire.subscribe(service), 1);
        if (workload.isResuming() && wire.hasDiffs()) {
            removeListFromSubscription();
        }
        if (workload.hasNacosApplications()) {
            addToSubscription(push(publisher, wire.register(service, Address.of(0), Names.version(1))));
            record(NacosProtocol.listen(List.of(service), ""), 0);
        }
        if (wire.hasPushes() && workload.hasSubscribers(plan)) {
            recordPushes(publisher, service, listLength);
        }
        return recorded;
    }

    /**
     * Records the push for one change of a list. If the protocol has diffs, also records those for several merged
     * changes.
     */
    private void recordPushes(BenchClient publisher, String service, int listLength) {
        WireProtocol wire = group.wire();
        List<byte[]> pushes = new ArrayList<>();
        pushes.add(push(publisher, wire.register(service, Address.of(0), Names.version(1))));
        List<Address> more = new ArrayList<>(List.of(Address.of(listLength)));
        while (wire.hasDiffs() && pushes.size() < MERGED_CHANGES) {
            more.add(Address.of(listLength + more.size()));
            String version = Names.version(more.size());
            pushes.add(push(publisher, wire.registerAll(service, more, version).get(0)));
        }
        recorded.add(new RecordedResponse(RecordedResponse.PUSH, false, pushes));
    }

    /** The push that follows a registration. */
    private byte[] push(BenchClient publisher, byte[] registration) {
        CountDownLatch pushed = expect(1);
        group.request(publisher, registration, () -> {});
        group.await(pushed, "a push");
        return received.get(0);
    }

    /** A Nacos server must also push the first list, because a client that has reconnected ignores the reply. */
    private void addToSubscription(byte[] push) {
        RecordedResponse subscribe = recorded.remove(recorded.size() - 1);
        recorded.add(new RecordedResponse(
                subscribe.kind(),
                subscribe.hasSlots(),
                List.of(subscribe.messages().get(0), push)));
    }

    /**
     * Removes the list from the response to a subscription. A client that resumes a subscription receives a reply and
     * no list.
     */
    private void removeListFromSubscription() {
        RecordedResponse subscribe = recorded.remove(recorded.size() - 1);
        recorded.add(new RecordedResponse(
                subscribe.kind(), subscribe.hasSlots(), subscribe.messages().subList(0, 1)));
    }

    /**
     * Records the response to a request.
     *
     * @param pushes the number of pushes that follow the reply on the same stream; ignored if the protocol sends
     *     pushes separately
     */
    private void record(byte[] request, int pushes) {
        WireProtocol wire = group.wire();
        CountDownLatch allReceived = expect(wire.hasSlots() ? 1 + pushes : 0);
        CountDownLatch answered = new CountDownLatch(1);
        List<byte[]> replies = Collections.synchronizedList(new ArrayList<>());
        client.execute(() -> client.request(request, 0, (requester, timedFromNs, reply) -> {
            received.add(reply);
            replies.add(reply);
            allReceived.countDown();
            answered.countDown();
        }));
        group.await(answered, "a reply");
        group.await(allReceived, "the pushes after a reply");
        recorded.add(new RecordedResponse(
                wire.kindOf(request), wire.hasSlots(), List.copyOf(wire.hasSlots() ? received : replies)));
    }

    private CountDownLatch expect(int messages) {
        received.clear();
        CountDownLatch latch = new CountDownLatch(messages);
        client.setPushListener((receiver, message) -> {
            received.add(message);
            latch.countDown();
        });
        return latch;
    }
}
