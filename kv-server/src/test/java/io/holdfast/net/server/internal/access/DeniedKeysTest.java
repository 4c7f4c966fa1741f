package io.holdfast.net.server.internal.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.access.SubjectRules;
import io.holdfast.net.server.internal.protocol.Message;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("G40")
class DeniedKeysTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          DIRECT.GET.KV_B.$KV.B.open       |                                                     | true
          DIRECT.GET.KV_B.$KV.B.*          |                                                     | false
          DIRECT.GET.KV_B.*.B.secret       |                                                     | false
          DIRECT.GET.KV_B                  | {'last_by_subj':'$KV.B.open'}                       | true
          DIRECT.GET.KV_B                  | {'last_by_subj':'$KV.B.secret'}                     | false
          DIRECT.GET.KV_B                  | {'seq':1,'next_by_subj':'$KV.B.open','batch':9}     | true
          DIRECT.GET.KV_B                  | {'multi_last':['$KV.B.open','$KV.B.secret']}        | false
          DIRECT.GET.KV_B                  | {'seq':1}                                           | false
          DIRECT.GET.KV_C                  | {'seq':1}                                           | true
          STREAM.MSG.GET.KV_B              | {'last_by_subj':'$KV.B.open'}                       | true
          STREAM.MSG.GET.KV_B              | {'seq':1,'multi_last':['$KV.B.open']}               | false
          STREAM.MSG.GET.KV_B              | not json                                            | false
          CONSUMER.CREATE.KV_B             | {'config':{'filter_subject':'$KV.B.open'}}          | true
          CONSUMER.CREATE.KV_B             | {'config':{'headers_only':true}}                    | true
          CONSUMER.CREATE.KV_B             | {'config':{'filter_subjects':['$KV.B.open','']}}    | false
          CONSUMER.CREATE.KV_B.c.$KV.B.>   | {'config':{'filter_subject':'$KV.B.>'}}             | false
          CONSUMER.DURABLE.CREATE.KV_B.d   | {'config':{}}                                       | false
          CONSUMER.LIST.KV_B               | {'config':{'headers_only':true}}                    | false
          CONSUMER.NAMES.KV_B              |                                                     | false
          CONSUMER.LIST.KV_C               |                                                     | true
          STREAM.CREATE.KV_C               | {'mirror':{'name':'KV_B'}}                          | false
          STREAM.CREATE.KV_C               | {'sources':[{'name':'KV_A'}]}                       | true
          STREAM.UPDATE.KV_B               | {'republish':{'src':'>','dest':'copy.>'}}           | false
          STREAM.UPDATE.KV_B               | {'max_bytes':1}                                     | true
          STREAM.PURGE.KV_B                |                                                     | true
          """)
  void shouldApplyARuleAgainstReading(String verb, String json, boolean permitted) {
    assertEquals(permitted, permits("$JS.API.DIRECT.GET.KV_B.$KV.B.secret", verb, json));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          STREAM.PURGE.KV_B      | {'filter':'$KV.B.open'}   | true
          STREAM.PURGE.KV_B      | {'filter':'$KV.B.secret'} | false
          STREAM.PURGE.KV_B      | {'filter':'>'}            | false
          STREAM.PURGE.KV_B      |                           | false
          STREAM.PURGE.KV_C      |                           | true
          STREAM.MSG.DELETE.KV_B | {'seq':1}                 | false
          DIRECT.GET.KV_B        | {'seq':1}                 | true
          """)
  void shouldApplyARuleAgainstWriting(String verb, String json, boolean permitted) {
    assertEquals(permitted, permits("$KV.B.secret", verb, json));
  }

  @Test
  void shouldApplyARuleAgainstConsumersToTheirBody() {
    String rule = "$JS.API.CONSUMER.CREATE.*.*.$KV.B.secret";
    assertFalse(permits(rule, "CONSUMER.CREATE.KV_B", "{'config':{'headers_only':true}}"));
    assertTrue(permits(rule, "DIRECT.GET.KV_B", "{'seq':1}"));
  }

  @Test
  void shouldApplyARuleThatNamesAKeyAfterWildcards() {
    String rule = "$JS.API.DIRECT.GET.*.*.*.secret";
    assertFalse(permits(rule, "STREAM.MSG.GET.KV_B", "{'last_by_subj':'$KV.B.secret'}"));
    assertFalse(permits(rule, "CONSUMER.CREATE.KV_B", "{'config':{}}"));
    assertTrue(permits(rule, "STREAM.MSG.GET.KV_B", "{'last_by_subj':'$KV.B.open'}"));
  }

  @Test
  void shouldNotApplyARuleWithoutKeysToOtherVerbs() {
    assertTrue(permits("$JS.API.DIRECT.GET.>", "STREAM.MSG.GET.KV_B", "{'seq':1}"));
    assertFalse(permits("$JS.API.DIRECT.GET.KV_B.>", "DIRECT.GET.KV_B", "{'seq':1}"));
  }

  private static boolean permits(String denied, String verb, String json) {
    var user =
        new Permissions(new SubjectRules(List.of(">"), List.of(denied)), SubjectRules.ALL, false);
    Bytes body = json == null ? Bytes.EMPTY : Bytes.utf8(json.replace('\'', '"'));
    String plain = RequestScope.violation(user, Message.of("$JS.API." + verb, body));
    String inDomain = RequestScope.violation(user, Message.of("$JS.hub.API." + verb, body));
    assertEquals(plain == null, inDomain == null);
    return plain == null;
  }
}
