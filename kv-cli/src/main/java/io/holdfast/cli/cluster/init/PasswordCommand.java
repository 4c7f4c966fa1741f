package io.holdfast.cli.cluster.init;

import static io.holdfast.cli.cluster.init.ClusterFiles.quoted;

import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.NotFoundException;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Changes a password in two steps, between which both passwords work. */
@Command(
    name = "password",
    description = {
      "Give a user a new password in the files of 'cluster init'.",
      "The previous one keeps working until you run this again with --finish."
    },
    footer = "%nExample: holdfast cluster password --dir secure orders")
public final class PasswordCommand extends DirectoryCommand {
  @Parameters(paramLabel = "USER", description = "Name of the user.")
  private String name;

  @Option(
      names = "--finish",
      description = "Remove the previous password, which disconnects the clients that used it.")
  private boolean finish;

  @Override
  String request() {
    return "password " + name + (finish ? " --finish" : "");
  }

  @Override
  Change plan(ClusterDirectory cluster) throws IOException {
    if (!name.matches("\\w[\\w.@-]*")) {
      throw new InvalidArgumentException(
          "user name '" + name + "' cannot be a file name: change its password by hand");
    }
    var users = new HashMap<String, UsersFile>();
    for (String file : cluster.usersFiles()) {
      UsersFile each = cluster.users(file);
      if (!each.hasUser(name)) {
        throw new NotFoundException(
            "user '%s' is not in %s: check the name".formatted(name, each.file()));
      }
      users.put(file, each);
    }
    boolean overlaps = users.values().stream().anyMatch(each -> each.hasPreviousPassword(name));
    if (finish && !overlaps) {
      throw new NotFoundException(
          "user '" + name + "' has no previous password: there is nothing to finish");
    }
    if (!finish && overlaps) {
      throw new AlreadyExistsException(
          "user '"
              + name
              + "' still has a previous password, which clients may use: once no client does, as 'holdfast status' shows, remove it with --finish");
    }
    return finish ? finish(cluster, users) : begin(cluster, users);
  }

  private Change begin(ClusterDirectory cluster, Map<String, UsersFile> users) throws IOException {
    var account = new Account(name);
    var files = new HashMap<String, String>();
    users.forEach((file, each) -> files.put(file, each.withPassword(name, account.hash())));
    for (String login : List.of(name + ".env", name + ".properties")) {
      if (cluster.has(login)) {
        files.put(login, account.withPassword(cluster.read(login)));
      }
    }
    String inSecret = "server/" + name + ".password";
    files.put(cluster.has(inSecret) ? inSecret : name + ".password", account.passwordFile());
    String status = as(cluster, Account.ADMIN, "status");
    return new Change(
        "User " + name + " has a new password. The previous one still works.",
        files,
        List.of(
            deliver(cluster),
            new Step(
                "Give the clients the new password. This lists those that logged in with the previous one:",
                status),
            new Step(
                "Remove the previous password:",
                "holdfast cluster password --dir %s %s --finish"
                    .formatted(quoted(cluster.path("")), name))));
  }

  private Change finish(ClusterDirectory cluster, Map<String, UsersFile> users) throws IOException {
    var files = new HashMap<String, String>();
    users.forEach((file, each) -> files.put(file, each.withoutPreviousPassword(name)));
    return new Change(
        "Removed the previous password of user " + name + ".",
        files,
        List.of(
            deliver(cluster),
            new Step("Check the cluster:", as(cluster, Account.ADMIN, "status"))));
  }
}
