namespace Kv.Ctl.Exec;

/// <summary>Keeps kvctl's password and token from a program that it starts. With them, the program could use
/// all of the user's keys, and a dump of its environment would reveal them.</summary>
internal static class LoginVariables
{
    private static readonly string[] Secrets = ["ETCDCTL_PASSWORD", "ETCDCTL_AUTH_JWT_TOKEN"];

    /// <summary>These can have the form name:password. The second is for the v2 API.</summary>
    private static readonly string[] Users = ["ETCDCTL_USER", "ETCDCTL_USERNAME"];

    /// <summary>Returns the changes to the environment, with null for a variable to remove. The user's name
    /// stays, so that a client in the program fails for lack of a password, and does not continue without a
    /// login.</summary>
    /// <param name="inherited">Returns a variable that the program would inherit.</param>
    /// <param name="identity">The value of --identity, which can name a variable with a token.</param>
    public static Dictionary<string, string?> Removal(Func<string, string?> inherited, string identity)
    {
        string?[] tokens =
            [IdentitySource.VariableOf(identity), IdentitySource.VariableOf(inherited("ETCDCTL_IDENTITY"))];
        var changes = Users.ToDictionary(name => name, name => inherited(name)?.Split(':')[0]);
        foreach (var name in Secrets.Concat(tokens.OfType<string>()))
        {
            changes[name] = null;
        }

        return changes;
    }
}
