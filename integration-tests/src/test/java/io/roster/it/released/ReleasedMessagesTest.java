// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.roster.proto.cluster.v1.ClusterOuterClass;
import io.roster.proto.cluster.v1.Connections;
import io.roster.proto.cluster.v1.Log;
import io.roster.proto.cluster.v1.OutdatedListeners;
import io.roster.proto.cluster.v1.SavedMove;
import io.roster.proto.cluster.v1.WriteRecord;
import io.roster.proto.storage.v1.Durable;
import io.roster.proto.storage.v1.JournalEntry;
import io.roster.proto.storage.v1.Snapshot;
import io.roster.proto.v1.AuthOuterClass;
import io.roster.proto.v1.ConfigOuterClass;
import io.roster.proto.v1.DownloadBackupRequest;
import io.roster.proto.v1.DrainEffect;
import io.roster.proto.v1.GetDependenciesRequest;
import io.roster.proto.v1.HeldChange;
import io.roster.proto.v1.ListProblemsRequest;
import io.roster.proto.v1.ListSourceWritesRequest;
import io.roster.proto.v1.MoveStatus;
import io.roster.proto.v1.OperatorOuterClass;
import io.roster.proto.v1.RegistryOuterClass;
import io.roster.proto.v1.SealRequest;
import io.roster.proto.v1.WhyRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each field and value of every release keeps its number and type. Those of the newest one, and its methods, keep their names too. */
class ReleasedMessagesTest {

    private static final Map<String, FileDescriptor> TODAY = List.of(
                    RegistryOuterClass.getDescriptor(),
                    OperatorOuterClass.getDescriptor(),
                    ConfigOuterClass.getDescriptor(),
                    AuthOuterClass.getDescriptor(),
                    DrainEffect.getDescriptor().getFile(),
                    WhyRequest.getDescriptor().getFile(),
                    MoveStatus.getDescriptor().getFile(),
                    HeldChange.getDescriptor().getFile(),
                    ListSourceWritesRequest.getDescriptor().getFile(),
                    GetDependenciesRequest.getDescriptor().getFile(),
                    ListProblemsRequest.getDescriptor().getFile(),
                    SealRequest.getDescriptor().getFile(),
                    DownloadBackupRequest.getDescriptor().getFile(),
                    SavedMove.getDescriptor().getFile(),
                    WriteRecord.getDescriptor().getFile(),
                    Snapshot.getDescriptor(),
                    Durable.getDescriptor(),
                    JournalEntry.getDescriptor().getFile(),
                    Connections.getDescriptor(),
                    OutdatedListeners.getDescriptor().getFile(),
                    ClusterOuterClass.getDescriptor(),
                    Log.getDescriptor())
            .stream()
            .collect(Collectors.toMap(FileDescriptor::getName, Function.identity()));

    private final List<String> broken = new ArrayList<>();
    private final Set<String> compared = new HashSet<>();

    /** Whether a name must still exist. */
    private Predicate<String> isPromised = name -> true;

    static Collection<FileDescriptor> today() {
        return TODAY.values();
    }

    static List<ReleasedState> states() throws IOException {
        return ReleasedState.all();
    }

    /** Format version 1 is that of release 0.2. */
    static Stream<ReleasedState> statesWithFormatVersion() throws IOException {
        return states().stream().filter(state -> !state.toString().equals("0.1"));
    }

    @ParameterizedTest
    @MethodSource("states")
    void numbersNeverChangeTheirMeaning(ReleasedState state) throws IOException {
        isPromised = state.equals(ReleasedState.newest()) ? state.removedNames().negate() : name -> false;
        for (FileDescriptor file : state.messages()) {
            FileDescriptor today = TODAY.get(file.getName());
            if (today == null) {
                assertThat(file.getPackage())
                        .as("the package of " + file.getName())
                        .doesNotStartWith("roster.");
                continue;
            }
            file.getServices().forEach(service -> compare(service, today));
            // A message that no call uses is saved or sent as bytes. It is found by its name.
            for (Descriptor message : file.getMessageTypes()) {
                Descriptor same = today.findMessageTypeByName(message.getName());
                if (same != null) {
                    compare(message, same);
                } else if (isPromised.test(message.getFullName())) {
                    broken.add(message.getFullName() + " is missing");
                }
            }
        }
        assertThat(compared).isNotEmpty();
        assertThat(broken).isEmpty();
    }

    /** Otherwise that release would skip a field silently, or reject data that it can apply. */
    @ParameterizedTest
    @MethodSource("statesWithFormatVersion")
    void aReleaseKnowsExactlyTheStoredFieldsUpToItsFormatVersion(ReleasedState state) throws IOException {
        Set<String> released =
                storedFields(state.messages()).map(ReleasedMessagesTest::id).collect(Collectors.toSet());
        int version = storedFields(today())
                .filter(field -> released.contains(id(field)))
                .mapToInt(ReleasedMessagesTest::since)
                .max()
                .orElseThrow();
        assertThat(storedFields(today())
                        .filter(field -> !released.contains(id(field)) && since(field) <= version)
                        .map(FieldDescriptor::getFullName))
                .as("fields that %s lacks, although its own fields have versions up to %d", state, version)
                .isEmpty();
    }

    private static Stream<FieldDescriptor> storedFields(Collection<FileDescriptor> files) {
        return files.stream()
                .filter(file -> file.getPackage().equals("roster.storage.v1"))
                .flatMap(file -> file.getMessageTypes().stream())
                .flatMap(message -> message.getFields().stream());
    }

    private static int since(FieldDescriptor field) {
        return Math.max(1, field.getOptions().getExtension(Snapshot.since));
    }

    private static String id(FieldDescriptor field) {
        return field.getContainingType().getName() + ' ' + field.getNumber();
    }

    private void compare(ServiceDescriptor service, FileDescriptor file) {
        ServiceDescriptor today = file.findServiceByName(service.getName());
        for (MethodDescriptor method : service.getMethods()) {
            MethodDescriptor same = today == null ? null : today.findMethodByName(method.getName());
            if (same == null && !isPromised.test(service.getFullName() + '#' + method.getName())) {
                continue;
            }
            if (same == null
                    || same.isClientStreaming() != method.isClientStreaming()
                    || same.isServerStreaming() != method.isServerStreaming()) {
                broken.add(method.getFullName() + " is missing");
            } else {
                compare(method.getInputType(), same.getInputType());
                compare(method.getOutputType(), same.getOutputType());
            }
        }
    }

    private void compare(Descriptor message, Descriptor today) {
        if (!compared.add(message.getFullName() + ' ' + today.getFullName())) {
            return;
        }
        for (FieldDescriptor field : message.getFields()) {
            FieldDescriptor same = today.findFieldByNumber(field.getNumber());
            if (same == null) {
                // Servers may stop to use a field, but its number is not free for another one.
                boolean isOfClients = message.getFile().getPackage().equals("roster.v1");
                if (isOfClients || !today.isReservedNumber(field.getNumber())) {
                    broken.add(field.getFullName() + " is missing");
                }
            } else if (same.getType() != field.getType() || same.isRepeated() != field.isRepeated()) {
                broken.add(field.getFullName() + " has another type: " + same.getType());
            } else if (isPromised.test(message.getFullName() + '#' + field.getName())
                    && !same.getJsonName().equals(field.getJsonName())) {
                broken.add(field.getFullName() + " has another name: " + same.getName());
            } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                compare(field.getMessageType(), same.getMessageType());
            } else if (field.getJavaType() == FieldDescriptor.JavaType.ENUM) {
                compare(field.getEnumType(), same.getEnumType());
            }
        }
    }

    private void compare(EnumDescriptor type, EnumDescriptor today) {
        for (EnumValueDescriptor value : type.getValues()) {
            EnumValueDescriptor same = today.findValueByNumber(value.getNumber());
            if (same == null) {
                broken.add(value.getFullName() + " is missing");
            } else if (isPromised.test(type.getFullName() + '#' + value.getName())
                    && today.findValueByName(value.getName()) == null) {
                broken.add(value.getFullName() + " has another name: " + same.getName());
            }
        }
    }
}
