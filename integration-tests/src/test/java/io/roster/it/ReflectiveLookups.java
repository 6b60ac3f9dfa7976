// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.ClassObjectReference;
import com.sun.jdi.ClassType;
import com.sun.jdi.IncompatibleThreadStateException;
import com.sun.jdi.ReferenceType;
import com.sun.jdi.StackFrame;
import com.sun.jdi.StringReference;
import com.sun.jdi.ThreadReference;
import com.sun.jdi.VMDisconnectedException;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.connect.IllegalConnectorArgumentsException;
import com.sun.jdi.connect.ListeningConnector;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.Event;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.request.BreakpointRequest;
import com.sun.jdi.request.EventRequest;
import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Records what the libraries of a program look up by reflection, as a debugger of that program. Used by one thread. */
final class ReflectiveLookups implements AutoCloseable {

    private static final String LOOKUPS = "forName|get(Declared)?(Field|Method|Constructor)s?";

    private final ListeningConnector connector = Bootstrap.virtualMachineManager().listeningConnectors().stream()
            .filter(each -> each.transport().name().equals("dt_socket"))
            .findFirst()
            .orElseThrow();
    private final Map<String, Connector.Argument> arguments = connector.defaultArguments();
    private final int port = RosterProcess.freePorts();

    /**
     * One call of a method of {@link Class}.
     *
     * @param member empty if the method takes no name of a member
     */
    record Lookup(String type, String method, String member) {}

    ReflectiveLookups() throws IOException, IllegalConnectorArgumentsException {
        Map.of("localAddress", "127.0.0.1", "port", port, "timeout", Timeouts.PROCESS.toMillis())
                .forEach((name, value) ->
                        Objects.requireNonNull(arguments.get(name)).setValue(value.toString()));
        connector.startListening(arguments);
    }

    /** The JVM option of the program. */
    String option() {
        return "-agentlib:jdwp=transport=dt_socket,suspend=y,address=127.0.0.1:" + port;
    }

    /** Lets the program run to its end. */
    Set<Lookup> record() throws Exception {
        VirtualMachine program = connector.accept(arguments);
        ClassType type = (ClassType) program.classesByName("java.lang.Class").get(0);
        type.methods().stream()
                .filter(method -> method.isPublic() && method.name().matches(LOOKUPS))
                .forEach(method -> {
                    BreakpointRequest stop = program.eventRequestManager().createBreakpointRequest(method.location());
                    stop.setSuspendPolicy(EventRequest.SUSPEND_EVENT_THREAD);
                    stop.enable();
                });
        Set<Lookup> lookups = new HashSet<>();
        try {
            while (true) {
                EventSet events = Objects.requireNonNull(
                        program.eventQueue().remove(Timeouts.PROCESS.toMillis()), "the program does not end");
                for (Event event : events) {
                    if (event instanceof BreakpointEvent stop && isInLibrary(stop.thread())) {
                        lookups.add(lookup(stop.thread().frame(0)));
                    }
                }
                events.resume();
            }
        } catch (VMDisconnectedException ended) {
            return lookups;
        }
    }

    /** GraalVM knows the reflection of the JDK itself, such as that of service loaders. */
    private static boolean isInLibrary(ThreadReference thread) throws IncompatibleThreadStateException {
        if (thread.frameCount() < 2) {
            return false;
        }
        ReferenceType caller = thread.frame(1).location().declaringType();
        return caller.name().matches("(io|com\\.google)\\..*");
    }

    private static Lookup lookup(StackFrame frame) {
        String method = frame.location().method().name();
        String name = frame.getArgumentValues().stream()
                .filter(StringReference.class::isInstance)
                .map(value -> ((StringReference) value).value())
                .findFirst()
                .orElse("");
        return frame.thisObject() instanceof ClassObjectReference type
                ? new Lookup(type.reflectedType().name(), method, name)
                : new Lookup(name, method, "");
    }

    @Override
    public void close() throws IOException, IllegalConnectorArgumentsException {
        connector.stopListening(arguments);
    }
}
