package io.holdfast.net.server.internal.jetstream.consumer.config;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Names;
import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.internal.wire.Subjects;
import io.holdfast.net.server.internal.jetstream.consumer.ConsumerFile;
import io.holdfast.net.server.internal.jetstream.wire.ApiError;
import io.holdfast.net.server.internal.jetstream.wire.RequestBody;
import io.holdfast.net.server.internal.jetstream.wire.StreamName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A validated consumer configuration.
 *
 * @param deliverSubject the literal push subject, or empty for a pull consumer
 * @param deliverPolicy the JetStream name of the start position
 * @param startSequence the start for {@code by_start_sequence}, otherwise 0
 * @param startTime the start for {@code by_start_time}, otherwise empty
 * @param filters the subject filters; empty selects all
 * @param headersOnly whether to omit message bodies
 * @param heartbeat the idle heartbeat interval, or zero for none
 * @param inactiveThreshold how long the consumer survives without a subscriber, or zero for no
 *     limit
 * @param inMemory whether the consumer is discarded on restart
 * @param echo the configuration with defaults applied, for responses
 */
public record ConsumerConfig(
    String name,
    String deliverSubject,
    String deliverPolicy,
    long startSequence,
    String startTime,
    List<String> filters,
    boolean headersOnly,
    boolean flowControl,
    Duration heartbeat,
    Duration inactiveThreshold,
    AckConfig acks,
    PullLimits pull,
    boolean inMemory,
    boolean durable,
    ConsumerConfigJson echo) {
  public static final String LAST_PER_SUBJECT = "last_per_subject";
  public static final String BY_START_SEQUENCE = "by_start_sequence";
  public static final String BY_START_TIME = "by_start_time";

  /** Bounds the quadratic overlap check, which runs on an event loop. */
  private static final int MAX_FILTERS = 512;

  /** No stored configuration is longer. */
  private static final int MAX_SUBJECT_LENGTH = 16 << 10;

  private static final Duration DEFAULT_INACTIVITY = Duration.ofSeconds(5);
  private static final Duration MIN_HEARTBEAT = Duration.ofMillis(100);
  private static final List<String> ECHOED =
      List.of(
          "description",
          "flow_control",
          "headers_only",
          "idle_heartbeat",
          "mem_storage",
          "metadata",
          "backoff",
          "max_batch",
          "max_expires",
          "max_bytes");
  private static final List<String> POLICIES =
      List.of("all", "last", "new", LAST_PER_SUBJECT, BY_START_SEQUENCE, BY_START_TIME);

  /**
   * Parses the {@code config} object of a create request.
   *
   * @throws ApiError if the configuration is invalid or unsupported
   */
  public static ConsumerConfig read(StreamName stream, String name, JsonFields config) {
    refuseUnsupported(config);
    checkTypes(config);
    String deliverSubject = config.textOrEmpty("deliver_subject");
    if (deliverSubject.isEmpty()) {
      refuseForPull(config);
    } else {
      checkDeliverSubject(stream, checkLength(deliverSubject));
    }
    List<String> filters = filters(config);
    String policy = policy(config, filters);
    Duration heartbeat = Duration.ofNanos(Math.max(0, config.number("idle_heartbeat", 0)));
    if (!heartbeat.isZero() && heartbeat.compareTo(MIN_HEARTBEAT) < 0) {
      throw new ApiError(400, 10083, "consumer idle heartbeat needs to be >= 100ms");
    }
    if (config.flag("flow_control") && heartbeat.isZero()) {
      throw new ApiError(400, 10108, "consumer with flow control also needs heartbeats");
    }
    long threshold = config.number("inactive_threshold", 0);
    boolean durable = !config.textOrEmpty("durable_name").isEmpty();
    if (durable && !config.textOrEmpty("durable_name").equals(name)) {
      throw new ApiError(
          400, 10132, "Consumer Durable and Name have to be equal if both are provided");
    }
    Duration inactive =
        threshold > 0 ? Duration.ofNanos(threshold) : durable ? Duration.ZERO : DEFAULT_INACTIVITY;
    AckConfig acks = AckConfig.read(config);
    PullLimits pull = PullLimits.read(config);
    return new ConsumerConfig(
        name,
        deliverSubject,
        policy,
        config.number("opt_start_seq", 0),
        config.textOrEmpty("opt_start_time"),
        filters,
        config.flag("headers_only"),
        config.flag("flow_control"),
        heartbeat,
        inactive,
        acks,
        pull,
        config.flag("mem_storage"),
        durable,
        ConsumerConfigJson.of(echo(name, policy, inactive, acks, pull, config)));
  }

  private static void refuseUnsupported(JsonFields config) {
    if (!config.textOrEmpty("deliver_group").isEmpty()) {
      throw ApiError.consumerRefused("deliver groups are not supported; remove deliver_group");
    }
    String replay = config.textOrEmpty("replay_policy");
    if (!replay.isEmpty() && !replay.equals("instant")) {
      throw ApiError.consumerRefused(
          "replay policy '" + replay + "' is not supported; use 'instant'");
    }
    if (config.raw("priority_groups") instanceof List<?> groups && !groups.isEmpty()) {
      throw ApiError.consumerRefused("priority groups are not supported; remove priority_groups");
    }
  }

  /** Validates fields that are only echoed, because clients may be unable to parse other types. */
  private static void checkTypes(JsonFields config) {
    config.textOrEmpty("description");
    config.flag("mem_storage");
    RequestBody.stringMap(config, "metadata");
  }

  private static void refuseForPull(JsonFields config) {
    if (config.number("idle_heartbeat", 0) > 0) {
      throw new ApiError(400, 10088, "consumer idle heartbeat requires a push based consumer");
    }
    if (config.flag("flow_control")) {
      throw new ApiError(400, 10089, "consumer flow control requires a push based consumer");
    }
  }

  private static void checkDeliverSubject(StreamName stream, String subject) {
    if (!Subjects.isPattern(subject)) {
      throw new ApiError(400, 10112, "invalid push consumer deliver subject");
    }
    if (!Subjects.isLiteral(subject)) {
      throw new ApiError(400, 10079, "consumer deliver subject has wildcards");
    }
    if (Subjects.matches(stream.subjects(), subject)) {
      throw new ApiError(400, 10081, "consumer deliver subject forms a cycle");
    }
  }

  private static List<String> filters(JsonFields config) {
    String single = config.textOrEmpty("filter_subject");
    List<String> several = config.texts("filter_subjects");
    if (!single.isEmpty() && !several.isEmpty()) {
      throw new ApiError(
          400, 10136, "consumer cannot have both FilterSubject and FilterSubjects specified");
    }
    List<String> filters = single.isEmpty() ? several : List.of(single);
    if (filters.size() > MAX_FILTERS) {
      throw ApiError.invalidConfig(
          "consumer has "
              + filters.size()
              + " filter subjects, expected at most "
              + MAX_FILTERS
              + ": use wildcards, or several consumers");
    }
    for (int i = 0; i < filters.size(); i++) {
      String filter = checkLength(filters.get(i));
      if (filter.isEmpty()) {
        throw new ApiError(400, 10139, "consumer filter in FilterSubjects cannot be empty");
      }
      if (!Subjects.isPattern(filter)) {
        throw ApiError.invalidConfig("consumer filter '" + filter + "' is not a valid subject");
      }
      for (String earlier : filters.subList(0, i)) {
        if (Subjects.overlap(earlier, filter)) {
          throw new ApiError(400, 10138, "consumer subject filters cannot overlap");
        }
      }
    }
    return filters;
  }

  private static String checkLength(String subject) {
    if (subject.length() > MAX_SUBJECT_LENGTH) {
      throw ApiError.invalidConfig(
          "a subject of the consumer has %s characters, expected at most %s"
              .formatted(subject.length(), MAX_SUBJECT_LENGTH));
    }
    return subject;
  }

  private static String policy(JsonFields config, List<String> filters) {
    String policy =
        config.textOrEmpty("deliver_policy").isEmpty()
            ? "all"
            : config.textOrEmpty("deliver_policy");
    if (!POLICIES.contains(policy)) {
      throw ApiError.invalidJson("unknown deliver_policy '" + policy + "'");
    }
    String text = "consumer delivery policy is deliver " + policy.replace('_', ' ');
    if (policy.equals(LAST_PER_SUBJECT) && filters.isEmpty()) {
      throw new ApiError(400, 10094, text + ", but optional filter subject is not set");
    }
    boolean sequence = config.number("opt_start_seq", 0) > 0;
    boolean time = config.has("opt_start_time");
    if (policy.equals(BY_START_SEQUENCE) != sequence) {
      throw new ApiError(
          400,
          10094,
          text + ", but optional start sequence is " + (sequence ? "also set" : "not set"));
    }
    if (policy.equals(BY_START_TIME) != time) {
      throw new ApiError(
          400, 10094, text + ", but optional start time is " + (time ? "also set" : "not set"));
    }
    return policy;
  }

  private static Map<String, Object> echo(
      String name,
      String policy,
      Duration inactive,
      AckConfig acks,
      PullLimits pull,
      JsonFields config) {
    Map<String, Object> echo = new LinkedHashMap<>();
    echo.put("name", name);
    copy("durable_name", config, echo);
    copy("deliver_subject", config, echo);
    echo.put("deliver_policy", policy);
    copy("opt_start_seq", config, echo);
    copy("opt_start_time", config, echo);
    echo.put("ack_policy", acks.policy().wireName());
    if (acks.policy() == AckPolicy.NONE) {
      copy("ack_wait", config, echo);
    } else {
      echo.put("ack_wait", acks.ackWait().toNanos());
      echo.put("max_ack_pending", acks.maxPending());
    }
    echo.put("max_deliver", acks.maxDeliver());
    copy("filter_subject", config, echo);
    copy("filter_subjects", config, echo);
    echo.put("replay_policy", "instant");
    if (config.textOrEmpty("deliver_subject").isEmpty()) {
      echo.put("max_waiting", pull.maxWaiting());
    }
    if (!inactive.isZero()) {
      echo.put("inactive_threshold", inactive.toNanos());
    }
    echo.put("num_replicas", config.number("num_replicas", 0));
    ECHOED.forEach(field -> copy(field, config, echo));
    return echo;
  }

  private static void copy(String field, JsonFields from, Map<String, Object> to) {
    Object value = from.raw(field);
    if (value != null && !Boolean.FALSE.equals(value) && !"".equals(value)) {
      to.put(field, value);
    }
  }

  /** Returns the name that a configuration gives, possibly empty. */
  public static String nameIn(JsonFields config) {
    return config.textOrEmpty(config.textOrEmpty("name").isEmpty() ? "durable_name" : "name");
  }

  /** Returns whether the consumer belongs in the node's {@link ConsumerFile}. */
  public boolean savedInFile() {
    return !inMemory && !durable;
  }

  public boolean isPull() {
    return deliverSubject.isEmpty();
  }

  /** Converts the subject filters to key filters. Returns an empty list if no key can match. */
  public List<String> keyFilters(StreamName stream) {
    if (filters.isEmpty()) {
      return List.of(">");
    }
    var keys = new ArrayList<String>();
    for (String filter : filters) {
      String key = stream.keyFilter(filter);
      if (key != null && isKeyFilter(key)) {
        keys.add(key);
      }
    }
    return List.copyOf(keys);
  }

  /** An invalid filter, such as an overlong one, cannot match any key. */
  private static boolean isKeyFilter(String filter) {
    try {
      Names.checkFilter(filter);
      return true;
    } catch (InvalidArgumentException e) {
      return false;
    }
  }
}
