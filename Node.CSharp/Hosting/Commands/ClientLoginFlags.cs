using System.Text.Json;
using System.Text.Json.Nodes;
using Kv.Node.Options;
using Kv.Node.Platform;

namespace Kv.Node.Hosting.Commands;

/// <summary>The login flags of commands that connect to a node, with the same names as in etcdctl.</summary>
internal sealed class ClientLoginFlags
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    private string _user = "";
    private string? _password;

    public IEnumerable<CommandFlag> Flags =>
    [
        new("user", "NAME[:PASSWORD]", "User to log in as. Without a password, it is read from standard input.", text => _user = text),
        new("password", "TEXT", "Password of the user. Other users of this machine can see it.", text => _password = text),
    ];

    /// <summary>Adds a token to the client's requests if there is a user.</summary>
    /// <exception cref="IOException">The login failed.</exception>
    public async Task LogInAsync(HttpClient client, Uri endpoint)
    {
        if (_user.Length == 0)
        {
            return;
        }

        var (name, password) = _password is not null ? (_user, _password)
            : _user.Split(':', 2) is [var first, var second] ? (first, second)
            : (_user, System.Console.IsInputRedirected ? System.Console.ReadLine() ?? "" : HiddenInput.Read("Password: "));
        using var content = new StringContent(new JsonObject { ["name"] = name, ["password"] = password }.ToJsonString());
        using var limit = new CancellationTokenSource(Limit);
        var failure = $"cannot log in at {endpoint.OriginalString}";
        try
        {
            using var response = await client.PostAsync(new Uri(endpoint, "/v3/auth/authenticate"), content, limit.Token);
            var body = JsonNode.Parse(await response.Content.ReadAsStringAsync(limit.Token)) as JsonObject;
            if (body?["token"] is { } token)
            {
                client.DefaultRequestHeaders.TryAddWithoutValidation("Authorization", token.ToString());
            }
            else if ($"{body?["message"]}" is not "etcdserver: authentication is not enabled" and var reason)
            {
                throw new IOException($"{failure}: {reason}");
            }
        }
        catch (Exception problem) when (problem is JsonException or OperationCanceledException)
        {
            throw new IOException($"{failure}: {(problem is JsonException ? "invalid response" : "no response")}", problem);
        }
    }
}
