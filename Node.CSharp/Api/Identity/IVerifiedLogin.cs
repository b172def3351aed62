using Kv.Core.Auth;

namespace Kv.Node.Api.Identity;

/// <summary>A pipeline, pod or domain account that matches a rule of the identity file.</summary>
internal interface IVerifiedLogin
{
    string User { get; }

    Workload Workload { get; }

    /// <summary>Returns why the login cannot act as its user now; null if it can.</summary>
    string? FindObstacle(AuthState auth);
}
