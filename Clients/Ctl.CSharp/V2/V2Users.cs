using System.CommandLine;
using System.Net;
using System.Text.Json.Nodes;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Connecting;

namespace Kv.Ctl.V2;

internal static class V2Users
{
    private const string Path = "/v2/auth";

    public static Command Auth => new CommandGroup(
        "auth", "Enables or disables authentication of the v2 API.",
        new V2Command("enable", "Enables authentication.", "", run => SwitchAsync(run, HttpMethod.Put, "Authentication Enabled")),
        new V2Command("disable", "Disables authentication.", "", run => SwitchAsync(run, HttpMethod.Delete, "Authentication Disabled")));

    public static Command Users => new CommandGroup(
        "user", "Manages users of the v2 API.",
        new V2Command("add", "Creates a user.", "<user>", AddUserAsync),
        new V2Command("get", "Shows the roles of a user.", "<user>", GetUserAsync),
        new V2Command("list", "Lists the users.", "", run => ListAsync(run, "users", "user")),
        new V2Command("remove", "Deletes a user.", "<user>", run => RemoveAsync(run, "users", "User", "Please provide a username")),
        new V2Command("grant", "Grants roles to a user.", "<user>", run => ChangeRolesAsync(run, "grant"), Roles("grant")),
        new V2Command("revoke", "Revokes roles from a user.", "<user>", run => ChangeRolesAsync(run, "revoke"), Roles("revoke")),
        new V2Command("passwd", "Changes the password of a user.", "<user>", ChangePasswordAsync));

    public static Command RoleGroup => new CommandGroup(
        "role", "Manages roles of the v2 API.",
        new V2Command("add", "Creates a role.", "<role>", AddRoleAsync),
        new V2Command("get", "Shows the permissions of a role.", "<role>", GetRoleAsync),
        new V2Command("list", "Lists the roles.", "", run => ListAsync(run, "roles", "role")),
        new V2Command("remove", "Deletes a role.", "<role>", run => RemoveAsync(run, "roles", "Role", "Please provide a role name")),
        new V2Command("grant", "Lets a role access keys.", "<role>", run => ChangePermissionsAsync(run, "grant"), Permissions()),
        new V2Command("revoke", "Ends the access of a role to keys.", "<role>", run => ChangePermissionsAsync(run, "revoke"), Permissions()));

    private static Flag<string> Roles(string verb) => Flag.Text("roles", $"Comma-separated roles to {verb}.");

    private static Option[] Permissions() =>
    [
        Flag.Text("path", "Path of the keys; ends with * for all that start with it."), Flag.Switch("read", "Read access."),
        Flag.Switch("write", "Write access."), Flag.Switch("readwrite", "Both."), Flag.Switch("rw", "Both."),
    ];

    private static async Task SwitchAsync(V2Run run, HttpMethod method, string done)
    {
        await run.Client.SendAsync(method, $"{Path}/enable");
        run.Output.Line(done);
    }

    private static async Task AddUserAsync(V2Run run)
    {
        Connector.RequirePrivate(run.Client.Settings);
        var parts = Name(run, "Please provide a username").Split(':', 2);
        var user = parts[0];
        await RequireNewAsync(run, "users", user, $"User {user} already exists");
        var password = parts.Length == 2 ? parts[1] : Secret.Read("New password: ");
        await PutAsync(run, "users", user, new JsonObject { ["user"] = user, ["password"] = password });
        run.Output.Line($"User {user} created");
    }

    private static async Task GetUserAsync(V2Run run)
    {
        var user = (await run.Client.SendAsync(HttpMethod.Get, $"{Path}/users/{Name(run, "Please provide a username")}"))!;
        run.Output.Line($"User: {user["user"]}");
        run.Output.Line($"Roles: {string.Join(' ', (user["roles"] as JsonArray ?? []).Select(role => role is JsonObject one ? $"{one["role"]}" : $"{role}"))}");
    }

    private static async Task ListAsync(V2Run run, string kind, string field)
    {
        var list = (await run.Client.SendAsync(HttpMethod.Get, $"{Path}/{kind}"))?[kind] as JsonArray ?? [];
        run.Output.Lines(list.Select(one => one is JsonObject named ? $"{named[field]}" : $"{one}"));
    }

    private static async Task RemoveAsync(V2Run run, string kind, string title, string missing)
    {
        var name = Name(run, missing);
        await run.Client.SendAsync(HttpMethod.Delete, $"{Path}/{kind}/{name}");
        run.Output.Line($"{title} {name} removed");
    }

    private static async Task ChangeRolesAsync(V2Run run, string verb)
    {
        var roles = run.Get<string>("--roles") is { Length: > 0 } given ? given.Split(',') : throw V2Run.Fail("No roles specified; please use `--roles`");
        var user = Name(run, "Please provide a username");
        await PutAsync(run, "users", user, new JsonObject { ["user"] = user, [verb] = new JsonArray([.. roles.Select(role => (JsonNode)role)]) });
        run.Output.Line($"User {user} updated");
    }

    private static async Task ChangePasswordAsync(V2Run run)
    {
        var user = Name(run, "Please provide a username");
        Connector.RequirePrivate(run.Client.Settings);
        await PutAsync(run, "users", user, new JsonObject { ["user"] = user, ["password"] = Secret.Read("New password: ") });
        run.Output.Line("Password updated");
    }

    private static async Task AddRoleAsync(V2Run run)
    {
        var role = Name(run, "Please provide a role name");
        await RequireNewAsync(run, "roles", role, $"Role {role} already exists");
        await PutAsync(run, "roles", role, new JsonObject { ["role"] = role });
        run.Output.Line($"Role {role} created");
    }

    private static async Task GetRoleAsync(V2Run run)
    {
        var role = (await run.Client.SendAsync(HttpMethod.Get, $"{Path}/roles/{Name(run, "Please provide a role name")}"))!;
        run.Output.Line($"Role: {role["role"]}");
        foreach (var (title, kind) in new[] { ("KV Read:", "read"), ("KV Write:", "write") })
        {
            run.Output.Line(title);
            var paths = role["permissions"]?["kv"]?[kind] as JsonArray ?? [];
            run.Output.Lines(paths.Select(path => $"\t{path}"));
        }
    }

    private static async Task ChangePermissionsAsync(V2Run run, string verb)
    {
        var path = run.Get<string>("--path") is { Length: > 0 } given ? given : throw V2Run.Fail("No path specified; please use `--path`");
        var (reads, writes, both) = (run.Get<bool>("--read"), run.Get<bool>("--write"), run.Get<bool>("--readwrite") || run.Get<bool>("--rw"));
        V2Run.Require(
            new[] { reads, writes, both }.Count(isGiven => isGiven) == 1,
            "Please specify exactly one of --read, --write or --readwrite");
        var role = Name(run, "Please provide a role name");
        await PutAsync(run, "roles", role, new JsonObject
        {
            ["role"] = role,
            [verb] = new JsonObject { ["kv"] = new JsonObject { ["read"] = Paths(reads || both), ["write"] = Paths(writes || both) } },
        });
        run.Output.Line($"Role {role} updated");

        JsonArray Paths(bool isChanged) => isChanged ? new JsonArray(path) : [];
    }

    private static Task<JsonNode?> PutAsync(V2Run run, string kind, string name, JsonObject body) =>
        run.Client.SendAsync(HttpMethod.Put, $"{Path}/{kind}/{name}", V2Client.Json(body));

    private static async Task RequireNewAsync(V2Run run, string kind, string name, string exists)
    {
        try
        {
            var found = await run.Client.SendAsync(HttpMethod.Get, $"{Path}/{kind}/{name}");
            V2Run.Require(found is null, exists);
        }
        catch (V2Exception problem) when (problem.Status == HttpStatusCode.NotFound)
        {
            // The name is free.
        }
    }

    private static string Name(V2Run run, string missing) => run.Words.Length == 1 ? run.Words[0] : throw V2Run.Fail(missing);
}
