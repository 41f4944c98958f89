package weave.tools.cni;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnknownKeysTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{type: weave-net, mtu: 1, runtimeConfig: {x: 1}, cni.dev/x: 1} | true | ''",
                "{hairpinmode: false}                    | true  | hairpinmode",
                "{subnet: 10.0.0.0/8}                    | true  | subnet",
                "{ipam: {subnett: 10.0.0.0/8}}           | true  | ipam.subnett",
                "{ipam: {routes: [{dst: a, via: b}]}}    | true  | ipam.routes.via",
                "{ipam: {type: host-local, ranges: []}}  | true  | ''",
                "{master: eth0, ipam: {type: weave-ipam}} | false | ''",
                "{master: eth0, ipam: {ranges: []}}      | false | ipam.ranges"
            })
    void shouldNameAKeyWhenItIsUnknownInOurPart(String text, boolean isMain, String key)
            throws IOException {
        assertEquals(
                key,
                UnknownKeys.warning(new YAMLMapper().readTree(text), isMain)
                        .map(warning -> warning.split("\"", -1)[1])
                        .orElse(""));
    }
}
