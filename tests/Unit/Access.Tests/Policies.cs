using System.Text;

namespace Access.Tests;

internal static class Policies
{
    /// <summary>Reads words such as anna:web,db for a user, and web=a/Read,b/Write for a role. A role can
    /// also have the words plain and audit.</summary>
    public static AccessPolicy Parse(string text)
    {
        var policy = new AccessPolicy();
        foreach (var word in text.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            var parts = word.Split([':', '=', ','], StringSplitOptions.RemoveEmptyEntries);
            if (word.Contains(':', StringComparison.Ordinal))
            {
                policy.SetUser(parts[0], parts[1..]);
                continue;
            }

            var permissions = policy.Roles[parts[0]] = [];
            (permissions.ExcludesSecrets, permissions.Audits) =
                (parts.Contains("plain"), parts.Contains("audit"));
            foreach (var grant in parts[1..].Except(["plain", "audit"]).Select(part => part.Split('/')))
            {
                permissions.Grant(new(Encoding.UTF8.GetBytes(grant[0]), []), Enum.Parse<Rights>(grant[1]));
            }
        }

        return policy;
    }

    public static void Apply(AccessStep step, AccessPolicy state)
    {
        switch (step)
        {
            case { Ability: Ability.Secrets }:
                state.Roles[step.Role!].ExcludesSecrets = !step.Adds;
                break;
            case { Ability: Ability.Audit }:
                state.Roles[step.Role!].Audits = step.Adds;
                break;
            case { Range: { } range, Result: Rights.None }:
                state.Roles[step.Role!].Remove(range);
                break;
            case { Range: { } range }:
                state.Roles[step.Role!][range] = step.Result;
                break;
            case { User: null, Adds: true }:
                state.Roles[step.Role!] = [];
                break;
            case { User: null }:
                state.Roles.Remove(step.Role!);
                break;
            case { Role: null, Adds: true }:
                state.SetUser(step.User, []);
                break;
            case { Role: null }:
                state.Users.Remove(step.User);
                break;
            case { Adds: true }:
                state.Users[step.User].Add(step.Role);
                break;
            default:
                state.Users[step.User].Remove(step.Role);
                break;
        }
    }
}
