// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.ResealRequest;
import io.roster.proto.v1.ResealResponse;
import io.roster.proto.v1.ResealValueRequest;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.InputFile;
import io.roster.server.cli.command.common.OutputFile;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import io.roster.server.config.secret.SealedValues;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code secret reseal}. */
@Command(description = "Encrypts sealed values again with the first key, on the server or in files.")
public final class ResealCommand extends ServerCommand {

    @Parameters(
            paramLabel = "FILE",
            arity = "0..*",
            description = "Rewrite these files, and publish nothing. The result for - or a pipe is printed.")
    private List<InputFile> files = new ArrayList<>();

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "NAME",
            description = "Only this namespace. Default: all.")
    private String namespace = "";

    @Option(names = "--dry-run", description = "Show what would be resealed, and change nothing.")
    private boolean isDryRun;

    @Override
    protected void run(Connection server, PrintWriter out) throws IOException {
        if (files.isEmpty()) {
            resealStored(server, out);
        } else {
            invocation.warnOfIgnored("with files", "--namespace");
            resealFiles(server, out);
        }
    }

    private void resealStored(Connection server, PrintWriter out) {
        if (namespace.isEmpty() && invocation.has("--namespace")) {
            throw invocation.wrong("--namespace is empty. Name a namespace, or use -A for all");
        }
        ResealRequest request = ResealRequest.newBuilder()
                .setNamespace(namespace)
                .setCheckOnly(isDryRun)
                .build();
        ResealResponse.Builder all = ResealResponse.newBuilder();
        do {
            // Each call lists the skipped versions again.
            all.clearSkipped().clearMore().mergeFrom(server.secrets().reseal(request));
        } while (all.getMore() && !isDryRun);
        if (!isJson()) {
            all.getResealedList().forEach(each -> out.println(SecretStatusCommand.describe(each)));
        }
        String count = (all.getMore() ? "at least " : "") + all.getResealedCount();
        String scope = namespace.isEmpty() ? "all namespaces" : "namespace " + namespace;
        print(
                all,
                verb() + count + (all.getResealedCount() == 1 ? " version in " : " versions in ") + scope + " with key "
                        + all.getKeyId() + '.',
                out);
        all.getSkippedList().forEach(each -> invocation.warn("skipped " + SecretStatusCommand.describe(each)));
        if (all.getSkippedCount() > 0) {
            throw new CommandException("the skipped versions still need an older key");
        }
    }

    /** No file changes unless the server has resealed all values. */
    private void resealFiles(Connection server, PrintWriter out) throws IOException {
        if (!isDryRun && files.stream().anyMatch(InputFile::isStream)) {
            filter(server);
            return;
        }
        Map<String, String> changed = new LinkedHashMap<>();
        for (InputFile file : files) {
            String before = file.readText();
            String after = resealed(server, file, before);
            if (!after.equals(before)) {
                changed.put(file.toString(), after);
            }
        }
        if (!isDryRun) {
            for (Map.Entry<String, String> each : changed.entrySet()) {
                new OutputFile(each.getKey())
                        .replace(each.getValue().getBytes(StandardCharsets.UTF_8), invocation::warn);
            }
        }
        if (isJson()) {
            ObjectNode result = JsonNodeFactory.instance.objectNode().put("dryRun", isDryRun);
            changed.keySet().forEach(result.putArray("resealedFiles")::add);
            out.println(result);
        } else {
            changed.keySet().forEach(file -> out.println(Table.printable(file)));
            out.println(verb() + changed.size() + " of " + files.size() + (files.size() == 1 ? " file." : " files."));
        }
    }

    /** A stream cannot be rewritten, so its whole content is printed, also if nothing has changed. */
    private void filter(Connection server) throws IOException {
        if (files.size() > 1) {
            throw new CommandException("standard input or a pipe must be the only file, because its result is printed");
        }
        invocation.warnOfIgnored("here: the output is the content", "--json", "--output");
        InputFile stream = files.get(0);
        new OutputFile("-").write(resealed(server, stream, stream.readText()).getBytes(StandardCharsets.UTF_8));
    }

    private static String resealed(Connection server, InputFile file, String content) {
        String result = content;
        try {
            // It rejects what a publish would, such as a wrapped value that the replacement would miss.
            var unused = SealedValues.open(content, "", file.toString(), value -> "");
        } catch (IllegalArgumentException misplaced) {
            throw new CommandException(file + ": " + misplaced.getMessage());
        }
        try {
            for (String value : SealedValues.find(content, "", file.toString())) {
                ResealValueRequest request =
                        ResealValueRequest.newBuilder().setSealed(value).build();
                result = result.replace(
                        value, server.secrets().resealValue(request).getSealed());
            }
        } catch (StatusRuntimeException failure) {
            throw failure.getStatus()
                    .withDescription(file + ": " + failure.getStatus().getDescription())
                    .asRuntimeException();
        }
        return result;
    }

    private String verb() {
        return isDryRun ? "Would reseal " : "Resealed ";
    }
}
