// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.registry;

import com.google.protobuf.CodedOutputStream;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.roster.proto.v1.GoAway;
import io.roster.proto.v1.WatchServicesRequest;
import io.roster.proto.v1.WatchServicesResponse;
import io.roster.server.client.CloseReason;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.ListState;
import io.roster.server.core.state.ListStates;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.roster.call.OpenStreams;
import io.roster.server.protocol.roster.registry.GroupWatches.Group;
import io.roster.server.push.NameWatch;
import io.roster.server.push.NameWatch.Change;
import io.roster.server.push.NameWatch.Kind;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Grant;
import io.roster.server.transport.UnreadResponses;
import io.roster.server.transport.grpc.CallerAttributes;
import io.roster.server.transport.grpc.StreamCall;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One WatchServices call: it sends the changes of a {@link NameWatch} on one group. All names are charged to the
 * caller, and a watch that outgrows the budget ends. Confined to the stream's loop.
 */
final class WatchServicesStream extends StreamCall<WatchServicesRequest> implements OpenStreams.OpenStream {
    private static final String ACTION = "WatchServices";

    /** A response is full from this size on. With one more name, it is still too small to wait for memory. */
    private static final int FULL_BYTES = UnreadResponses.SMALL_BYTES / 2;

    /** The memory of a watch without names, by estimate. Names are charged in steps of this size, too. */
    private static final long STEP_BYTES = 2_000;

    /** How often a stream checks whether the server has all services again. No event signals that in a cluster. */
    private static final long RECHECK_MS = 500;

    private final ConnectParts parts;
    private final GroupWatches index;
    private final Caller caller;
    private final Budget.Reservation namesMemory;
    private final NameWatch watch;
    private long chargedBytes;

    /** Null before the request. */
    private @Nullable Group group;

    /** The caller's grants at the start of the last scan. */
    private List<Grant> grants = List.of();

    /** Whether the client needs a response even without a change. */
    private boolean isResponseDue = true;

    /** Whether removals are held back, until {@link #recheck} finds that the server has all services. */
    private boolean isIncomplete;

    WatchServicesStream(ConnectParts parts, GroupWatches index, Budget listening, ServerCall<?, Object> call) {
        super(call, parts.fanouts().here(), parts.limits());
        this.parts = parts;
        this.index = index;
        this.caller = CallerAttributes.of(parts.access(), call.getAttributes());
        this.namesMemory = listening.reservation(caller.authenticatedName());
        this.watch = new NameWatch(loop(), parts.registry().inheritance()::exists, Integer.MAX_VALUE, this::onWritable);
    }

    @Override
    protected void handle(WatchServicesRequest request) {
        whileOpen(() -> {
            if (group != null) {
                throw RegistryException.invalid("request", "several", "one WatchServicesRequest");
            }
            Group wanted = new Group(
                    parts.decoder().limits().namespace(request.getNamespace()),
                    parts.decoder().limits().group(request.getGroup()));
            group = wanted;
            // Added first, so that no change of names or permissions is missed.
            index.add(wanted, watch);
            parts.streams().add(this);
            scan(wanted);
        });
    }

    @Override
    protected void onHalfClosed() {
        if (group == null) {
            refuse(RegistryException.invalid("request", "none", "one WatchServicesRequest"));
        }
    }

    /** Most changes of permissions concern other callers, and need no scan. */
    @Override
    public void reauthorize() {
        List<Grant> present = parts.access().grants(caller);
        whileOpen(() -> {
            if (group != null && !present.equals(grants)) {
                scan(group);
            }
        });
    }

    private void scan(Group of) {
        grants = parts.access().grants(caller);
        parts.access().authorizeSomeService(caller, of.namespace(), ACTION);
        charge();
        watch.scan(
                parts.access().readable(caller),
                parts.registry().inheritance().names(of.namespace(), of.name(), null),
                name -> {
                    watch.queueIfUnknown(name);
                    if (watch.bytes() > chargedBytes) {
                        whileOpen(this::charge);
                    }
                },
                () -> {
                    watch.queueMissing();
                    onWritable();
                });
    }

    @Override
    protected void onWritable() {
        whileOpen(() -> {
            charge();
            while (hasResponse() && out().isReady()) {
                sendResponse();
            }
        });
    }

    private boolean hasResponse() {
        return group != null && !watch.isScanning() && (isResponseDue || watch.queuedCount() > 0);
    }

    private void charge() {
        long bytes = (watch.bytes() / STEP_BYTES + 1) * STEP_BYTES;
        if (bytes > chargedBytes) {
            namesMemory.add(bytes - chargedBytes);
        } else {
            namesMemory.remove(chargedBytes - bytes);
        }
        chargedBytes = bytes;
    }

    private void sendResponse() {
        if (!isIncomplete && mayLackServices()) {
            isIncomplete = true;
            loop().after(RECHECK_MS, this::recheck);
        }
        // A response that is marked as complete must have each name that exists by now.
        watch.drain();
        WatchServicesResponse.Builder response = WatchServicesResponse.newBuilder();
        int bytes = 0;
        while (bytes < FULL_BYTES) {
            Change change = watch.nextChange(!isIncomplete);
            if (change == null) {
                break;
            }
            String name = change.name().name();
            if (change.kind() == Kind.ADDED) {
                response.addAdded(name);
            } else {
                response.addRemoved(name);
            }
            bytes += CodedOutputStream.computeStringSize(WatchServicesResponse.ADDED_FIELD_NUMBER, name);
        }
        if (bytes > 0 || isResponseDue) {
            boolean hasMore = watch.queuedCount() > 0;
            isResponseDue = hasMore;
            out().send(response.setMore(hasMore)
                    .setComplete(!hasMore && !isIncomplete)
                    .build());
        }
    }

    private boolean mayLackServices() {
        ListStates lists = parts.registry().lists().states();
        return lists.current() != ListState.COMPLETE || lists.mayLackServices();
    }

    private void recheck() {
        if (hasEnded()) {
            return;
        }
        if (mayLackServices()) {
            loop().after(RECHECK_MS, this::recheck);
            return;
        }
        isIncomplete = false;
        isResponseDue = true;
        watch.queueMissing();
        onWritable();
    }

    @Override
    public void goAway(GoAway reason) {
        onLoop(() -> close(
                Status.UNAVAILABLE.withDescription("the server is stopping; watch again"),
                CloseReason.GRACEFUL,
                "the server asked it to reconnect"));
    }

    @Override
    protected void onEnd(CloseReason reason, String message) {
        parts.streams().remove(this);
        if (group != null) {
            index.remove(group, watch);
        }
        watch.close();
        namesMemory.end();
    }
}
