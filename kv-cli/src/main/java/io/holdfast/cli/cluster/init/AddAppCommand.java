package io.holdfast.cli.cluster.init;

import io.holdfast.kv.AlreadyExistsException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Adds a user with buckets of its own. */
@Command(
    name = "add-app",
    description = {
      "Add an application's user to the files of 'cluster init'.",
      "It gets its own buckets, such as locks-NAME, and no access to others."
    },
    footer = "%nExample: holdfast cluster add-app --dir secure billing")
public final class AddAppCommand extends DirectoryCommand {
  @Parameters(paramLabel = "NAME", description = "Name of the application's user.")
  private String name;

  @Override
  String request() {
    return "add-app " + name;
  }

  @Override
  Change plan(ClusterDirectory cluster) throws IOException {
    Account.checkApplication("the name", name);
    var account = new Account(name);
    Map<String, String> rights = account.ownBuckets();
    var files = new HashMap<String, String>();
    for (String file : cluster.usersFiles()) {
      UsersFile users = cluster.users(file);
      if (users.hasUser(name)) {
        throw new AlreadyExistsException(
            "user '%s' is already in %s: choose another name, or use 'holdfast cluster password'"
                .formatted(name, users.file()));
      }
      for (String bucket : rights.keySet()) {
        if (users.grants(bucket)) {
          throw new AlreadyExistsException(
              "another user in %s has the bucket '%s': choose another name"
                  .formatted(users.file(), bucket));
        }
      }
      files.put(file, users.with(account.entry(rights)));
    }
    Path trusted = cluster.absolute("ca.pem");
    String url = ClusterFiles.withPods(cluster.url());
    Map<String, String> logins =
        Map.of(
            name + ".env", account.ownBucketEnvironment() + account.environment(url, trusted),
            name + ".password", account.passwordFile(),
            name + ".properties", account.properties(url, trusted) + account.ownBucketProperties());
    for (String file : logins.keySet()) {
      if (cluster.has(file)) {
        throw new AlreadyExistsException(
            cluster.path(file)
                + " exists, and a login is never replaced: move it away, or choose another name");
      }
    }
    files.putAll(logins);
    return new Change(
        "Added user %s with the buckets %s.".formatted(name, String.join(", ", rights.keySet())),
        files,
        List.of(
            deliver(cluster),
            new Step(
                "Create the bucket for its settings, which %s imports:"
                    .formatted(cluster.path(name + ".properties")),
                as(cluster, name, "kv add " + account.ownSettings() + " --history 20")),
            new Step(
                "Give a Spring Boot service %s, or take a lock:"
                    .formatted(cluster.path(name + ".properties")),
                as(cluster, name, "lock example -- echo held"))));
  }
}
