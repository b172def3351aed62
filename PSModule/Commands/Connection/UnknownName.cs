using Kv.Common.Options;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Commands;

/// <summary>A single word that names no cluster is tried as a host. If that fails, the word is more likely a
/// mistyped name.</summary>
internal static class UnknownName
{
    public static KvException Explain(KvException failure, string name, Func<string> listClusters)
    {
        var isHostFailure = failure.ErrorId is KvErrorId.LoginNotProtected or KvErrorId.EndpointUnavailable;
        var isHost = name.Contains(".") || name.Equals("localhost", StringComparison.OrdinalIgnoreCase);
        if (!isHostFailure || isHost || !ClusterProfile.IsName(name))
        {
            return failure;
        }

        var known = listClusters();
        var choice = known.Length == 0
            ? "Add its profile with Import-KvProfile."
            : $"Known clusters: {known}.";
        var asHost = failure.ErrorId is KvErrorId.LoginNotProtected
            ? $"To log in at a host of that name, write https://{name}:2379."
            : $"The name was also tried as a host. {failure.Message}";
        var message = $"No cluster has the name '{name}'. {choice} {asHost}";
        return new KvConnectionException(failure.ErrorId, failure.Category, message, failure)
        {
            Code = failure.Code,
            RecommendedAction = failure.RecommendedAction,
        };
    }
}
