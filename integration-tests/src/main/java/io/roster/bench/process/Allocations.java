// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.process;

import com.sun.management.ThreadMXBean;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import io.roster.bench.load.BenchException;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.Arrays;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** Reads over JMX how much heap a Roster server on this machine has allocated. Stateless; thread: any. */
public final class Allocations {

    private Allocations() {}

    /** The bytes so far, without those of ended threads and of JMX itself. */
    @SuppressWarnings("BanJNDI") // The address comes from a local process that the user has chosen.
    public static long of(long pid) {
        try (JMXConnector jmx = JMXConnectorFactory.connect(agent(pid))) {
            ThreadMXBean threads =
                    ManagementFactory.getPlatformMXBean(jmx.getMBeanServerConnection(), ThreadMXBean.class);
            long[] ids = Arrays.stream(threads.getThreadInfo(threads.getAllThreadIds()))
                    .filter(thread -> thread != null && !thread.getThreadName().matches("(RMI|JMX|Attach) .*"))
                    .mapToLong(ThreadInfo::getThreadId)
                    .toArray();
            return Arrays.stream(threads.getThreadAllocatedBytes(ids)).sum();
        } catch (IOException | AttachNotSupportedException failure) {
            throw new BenchException("could not read the allocations of process " + pid, failure);
        }
    }

    private static JMXServiceURL agent(long pid) throws IOException, AttachNotSupportedException {
        if (!new JvmTools(pid).isJava()) {
            throw new AttachNotSupportedException("it is no local Java process");
        }
        VirtualMachine jvm = VirtualMachine.attach(Long.toString(pid));
        try {
            return new JMXServiceURL(jvm.startLocalManagementAgent());
        } finally {
            jvm.detach();
        }
    }
}
