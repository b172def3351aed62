namespace Kv.Node.Api.Auth;

/// <summary>Specifies who may call an RPC while authentication is enabled.</summary>
internal enum AccessRule
{
    /// <summary>Anyone, even without credentials.</summary>
    Open,

    User,

    /// <summary>Root, and the users with a role that audits.</summary>
    Audit,

    Root,

    /// <summary>Depends on the request: the handler, or the store when it applies the command, checks the caller's permissions.
    /// Anonymous callers have none.</summary>
    Content,
}
