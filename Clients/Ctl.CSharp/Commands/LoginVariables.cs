namespace Kv.Ctl.Commands;

/// <summary>Keeps kvctl's password and token from a program that it starts. With them, the program could use
/// all of the user's keys, and a dump of its environment would reveal them.</summary>
internal static class LoginVariables
{
    private static readonly string[] Secrets = ["ETCDCTL_PASSWORD", "ETCDCTL_AUTH_JWT_TOKEN"];

    /// <summary>These can have the form name:password. The second is for the v2 API.</summary>
    private static readonly string[] Users = ["ETCDCTL_USER", "ETCDCTL_USERNAME"];

    /// <summary>Keeps the user's name, so that a client in the program fails for lack of a password, and does
    /// not continue without a login.</summary>
    /// <param name="environment">The variables that the program would inherit.</param>
    /// <param name="identity">The value of --identity, which can name a variable with a token.</param>
    public static void RemoveFrom(IDictionary<string, string?> environment, string identity)
    {
        environment.TryGetValue("ETCDCTL_IDENTITY", out var inherited);
        string?[] tokens = [IdentitySource.VariableOf(identity), IdentitySource.VariableOf(inherited)];
        foreach (var name in Secrets.Concat(tokens.OfType<string>()))
        {
            environment.Remove(name);
        }

        foreach (var name in Users.Where(environment.ContainsKey))
        {
            environment[name] = environment[name]?.Split(':')[0];
        }
    }
}
