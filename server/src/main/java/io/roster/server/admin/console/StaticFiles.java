// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.console;

import com.google.common.hash.Hashing;
import com.google.common.io.Resources;
import io.roster.server.transport.http.Exchange;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The files of the console. Names have no slash, so no path can lead to others. They are compressed at the first
 * request. Thread: any.
 */
final class StaticFiles {

    /** No other site, no script in the page and no text that becomes HTML: names and metadata come from clients. */
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
            + "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
            + "require-trusted-types-for 'script'";

    private static final String SCRIPT = "text/javascript;charset=UTF-8";
    private static final String STYLE = "text/css;charset=UTF-8";

    private static final Pattern OWN_CODE = Pattern.compile("[a-z-]{1,40}\\.(js|css)");

    private static final Map<String, Source> FILES = Map.ofEntries(
            own("index.html", "text/html;charset=UTF-8"),
            own("icon.svg", "image/svg+xml"),
            Map.entry(
                    "d3-hierarchy.js",
                    new Source("/META-INF/resources/webjars/d3-hierarchy/3.1.2/dist/d3-hierarchy.min.js", SCRIPT)),
            Map.entry(
                    "preact.js",
                    new Source("/META-INF/resources/_static/htm/3.1.1/preact/standalone.module.js", SCRIPT)),
            codeMirror("codemirror.js", "lib/codemirror.js"),
            codeMirror("codemirror.css", "lib/codemirror.css"),
            codeMirror("codemirror-dialog.js", "addon/dialog/dialog.js"),
            codeMirror("codemirror-search.js", "addon/search/search.js"),
            codeMirror("codemirror-searchcursor.js", "addon/search/searchcursor.js"),
            codeMirror("codemirror-javascript.js", "mode/javascript/javascript.js"),
            codeMirror("codemirror-properties.js", "mode/properties/properties.js"),
            codeMirror("codemirror-toml.js", "mode/toml/toml.js"),
            codeMirror("codemirror-xml.js", "mode/xml/xml.js"),
            codeMirror("codemirror-yaml.js", "mode/yaml/yaml.js"),
            Map.entry("diff.js", new Source("/META-INF/resources/webjars/diff/5.1.0/dist/diff.min.js", SCRIPT)),
            Map.entry(
                    "uplot.js", new Source("/META-INF/resources/webjars/uplot/1.6.30/dist/uPlot.iife.min.js", SCRIPT)),
            Map.entry("uplot.css", new Source("/META-INF/resources/webjars/uplot/1.6.30/dist/uPlot.min.css", STYLE)));

    private final ConcurrentMap<String, Encoded> encoded = new ConcurrentHashMap<>();

    /**
     * Where a file comes from.
     *
     * @param path on the class path
     */
    private record Source(String path, String type) {}

    @SuppressWarnings("ArrayRecordComponent")
    private record Encoded(byte[] plain, byte[] compressed, String tag) {}

    private static Map.Entry<String, Source> own(String name, String type) {
        return Map.entry(name, new Source("/ui/" + name, type));
    }

    private static Map.Entry<String, Source> codeMirror(String name, String path) {
        String type = name.endsWith(".js") ? SCRIPT : STYLE;
        return Map.entry(name, new Source("/META-INF/resources/webjars/codemirror/5.65.21/" + path, type));
    }

    /** Answers with a file; status 404 if there is none with this name. */
    void answer(Exchange exchange, String name) {
        Source source = find(name);
        if (source == null) {
            exchange.text(404, "there is no such page");
            return;
        }
        Encoded file = encoded.computeIfAbsent(name, missing -> encode(source));
        exchange.setHeader("Content-Security-Policy", POLICY);
        exchange.setHeader("Referrer-Policy", "no-referrer");
        exchange.setHeader("Cache-Control", "no-cache");
        exchange.setHeader("Vary", "Accept-Encoding");
        // A weak tag: it stands for both encodings.
        exchange.setHeader("ETag", "W/" + file.tag);
        String known = exchange.header("If-None-Match");
        if (known != null && (known.contains(file.tag) || known.equals("*"))) {
            exchange.empty(304);
        } else if (acceptsGzip(exchange.header("Accept-Encoding"))) {
            exchange.setHeader("Content-Encoding", "gzip");
            exchange.send(200, source.type(), file.compressed);
        } else {
            exchange.send(200, source.type(), file.plain);
        }
    }

    private static @Nullable Source find(String name) {
        if (OWN_CODE.matcher(name).matches() && StaticFiles.class.getResource("/ui/" + name) != null) {
            return new Source("/ui/" + name, name.endsWith(".js") ? SCRIPT : STYLE);
        }
        return FILES.get(name);
    }

    private static boolean acceptsGzip(@Nullable String header) {
        return header != null && header.contains("gzip");
    }

    private static Encoded encode(Source source) {
        try {
            byte[] plain = Resources.toByteArray(Resources.getResource(StaticFiles.class, source.path()));
            ByteArrayOutputStream compressed = new ByteArrayOutputStream(plain.length / 3);
            try (GZIPOutputStream gzip = new GZIPOutputStream(compressed)) {
                gzip.write(plain);
            }
            String digest = Hashing.sha256().hashBytes(plain).toString();
            return new Encoded(plain, compressed.toByteArray(), '"' + digest.substring(0, 16) + '"');
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
