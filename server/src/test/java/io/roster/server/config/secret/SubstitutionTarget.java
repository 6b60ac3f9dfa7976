// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.secret;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.dataformat.toml.TomlFactory;
import io.roster.server.fuzz.FuzzTarget;
import io.roster.server.outcome.RegistryException;
import java.io.IOException;
import java.io.StringReader;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.TreeMap;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.ScalarEvent;

/**
 * An application's parser finds the same structure and strings after the decryption, with the plain text in place of each
 * sealed value. An input is a byte for the format, the plain text, a bar, and a content with {@code $} for the value.
 */
public final class SubstitutionTarget implements FuzzTarget {

    private static final List<String> TYPES = List.of("json", "toml", "yaml", "properties", "xml", "text");

    @Override
    public List<byte[]> seeds() {
        String plain = " a\"b'c\\d\n<&]]>#:é😀\t|";
        return FuzzTarget.utf8(
                "\0" + plain + "{\"a\": \"x\\\\$y\", \"b\": [\"$\", 1]}",
                "\1" + plain + "a = \"$\" # $\nb = 'x$'\nc = \"\"\"\n$\\\n y\"\"\"\nd = '''\n$\r\n'''\n",
                "\2" + plain
                        + "a: $ # $\nb: 'x$'\nc: |\n  $\n  y\nd: [\"$\", &e $, *e]\nf: >- # c\n  $\n---\n- !!str $\n",
                "\2" + plain + "a:\n  b:\n  |\n    $\n",
                "\2" + plain + "? a\n|\n  $\n?  b:\n  |\n    $\n",
                "\3" + plain + "a=$\n# $\nb : x\\\n  $\nc[]=$,$\n",
                "\4" + plain + "<?p $?><a b=\"$\" c='$'>$<!-- $ --><d><![CDATA[<$\r\n]]></d>&amp;</a>",
                "\5" + plain + "$\nb",
                "\5a|b=$ c");
    }

    @Override
    public void check(byte[] input) throws GeneralSecurityException {
        String[] parts = new String(input, UTF_8).split("\\|", 2);
        if (parts.length < 2 || parts[0].length() < 2 || Character.isSurrogate(parts[0].charAt(0))) {
            return;
        }
        String type = TYPES.get(parts[0].charAt(0) % TYPES.size());
        String plain = parts[0].substring(1);
        String sealed = FixedSeal.of(plain);
        // YAML parsers disagree about a block that ends the file without a line break; see SealedValuesTest.
        String content = parts[1].replace("$", sealed) + (type.equals("yaml") ? "\n" : "");
        String opened;
        try {
            opened = new String(FixedSeal.KEYS.decrypt(FixedSeal.CONFIG, type, content.getBytes(UTF_8)), UTF_8);
        } catch (RegistryException rejection) {
            assertThat(rejection.code()).isEqualTo(RegistryException.Code.FAILED_PRECONDITION);
            return;
        }
        List<String> before = tokens(type, content);
        if (before != null) {
            assertThat(tokens(type, opened))
                    .as("%s with %s: %s has become %s", type, plain, parts[1], opened)
                    .isEqualTo(before.stream()
                            .map(token -> token.replace(sealed, plain))
                            .toList());
        }
    }

    /** Null if the content is not valid. */
    private static @Nullable List<String> tokens(String type, String content) {
        try {
            return switch (type) {
                case "json" -> ofJackson(new JsonFactory(), content);
                // TOML lets each parser choose the line ends of a string.
                case "toml" -> ofJackson(new TomlFactory(), content.replace("\r\n", "\n"));
                case "yaml" -> ofYaml(content);
                case "properties" -> ofProperties(content);
                case "xml" -> ofXml(content);
                default -> List.of(content);
            };
        } catch (IOException | XMLStreamException | RuntimeException invalid) {
            return null;
        }
    }

    private static List<String> ofJackson(JsonFactory format, String content) throws IOException {
        List<String> tokens = new ArrayList<>();
        try (JsonParser parser = format.createParser(content)) {
            while (parser.nextToken() != null) {
                tokens.add(parser.currentToken() + " " + parser.getText());
            }
        }
        return tokens;
    }

    private static List<String> ofYaml(String content) {
        List<String> tokens = new ArrayList<>();
        new Parse(LoadSettings.builder().build())
                .parseString(content)
                .forEach(event -> tokens.add(
                        event.getEventId() + " " + (event instanceof ScalarEvent scalar ? scalar.getValue() : "")));
        return tokens;
    }

    private static List<String> ofProperties(String content) throws IOException {
        Properties properties = new Properties();
        properties.load(new StringReader(content));
        List<String> tokens = new ArrayList<>();
        new TreeMap<>(properties).forEach((key, value) -> tokens.add(key + "=" + value));
        return tokens;
    }

    private static List<String> ofXml(String content) throws XMLStreamException {
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        // Without a DTD, no input can name a file or a host.
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
        factory.setProperty(XMLInputFactory.IS_COALESCING, true);
        XMLStreamReader reader = factory.createXMLStreamReader(new StringReader(content));
        List<String> tokens = new ArrayList<>();
        while (reader.hasNext()) {
            int event = reader.next();
            tokens.add(event + " " + (event == XMLStreamConstants.CHARACTERS ? reader.getText() : ""));
            for (int i = 0; reader.isStartElement() && i < reader.getAttributeCount(); i++) {
                tokens.add(reader.getAttributeLocalName(i) + "=" + reader.getAttributeValue(i));
            }
        }
        return tokens;
    }
}
