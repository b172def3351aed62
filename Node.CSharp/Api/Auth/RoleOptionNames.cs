using Grpc.Core;
using Kv.Client.Core.Security;
using Kv.Core.Auth;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Auth;

/// <summary>Converts between the options of a role and their names in the API.</summary>
internal static class RoleOptionNames
{
    private static readonly Dictionary<string, RoleOptions> ByName = new()
    {
        [RoleOption.ExcludeSecrets] = RoleOptions.ExcludesSecrets,
        [RoleOption.Audit] = RoleOptions.Audits,
    };

    public static IEnumerable<string> Of(RoleOptions options) =>
        ByName.Where(one => options.HasFlag(one.Value)).Select(one => one.Key);

    /// <exception cref="EtcdException">A name is unknown.</exception>
    public static RoleOptions Parse(IEnumerable<string> names)
    {
        var options = RoleOptions.None;
        foreach (var name in names)
        {
            if (!ByName.TryGetValue(name, out var option))
            {
                var message = $"auth: a role has only the options {string.Join(" and ", ByName.Keys)}";
                throw new EtcdException(StatusCode.InvalidArgument, message);
            }

            options |= option;
        }

        return options;
    }
}
