using System.Management.Automation;
using System.Net;
using System.Security;
using Kv.PowerShell.Client.Json;

namespace Kv.PowerShell.Commands;

/// <summary>Changes a user's password.</summary>
[Cmdlet(VerbsCommon.Set, "KvUser", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium,
    DefaultParameterSetName = "Password")]
[OutputType(typeof(void))]
public sealed class SetKvUserCommand : KvConnectedCommandBase
{
    /// <summary>The user's name.</summary>
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = "Password", ValueFromPipelineByPropertyName = true)]
    [ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(KvUserCompleter))]
    public string Name { get; set; } = string.Empty;

    /// <summary>The new password.</summary>
    [Parameter(Mandatory = true, Position = 1, ParameterSetName = "Password", ValueFromPipelineByPropertyName = true)]
    [SecretTransformation]
    [ValidateNotNull]
    public SecureString? Password { get; set; }

    /// <summary>The user's name and new password.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "Credential", ValueFromPipeline = true)]
    [CredentialTransformation]
    [ValidateNotNull]
    public PSCredential? Credential { get; set; }

    private protected override bool FollowsInput => true;

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        var name = Credential?.UserName ?? Name;
        var request = new UserRequest
        {
            Name = name,
            Password = new NetworkCredential(string.Empty, Credential?.Password ?? Password).Password,
            MustTakeEffect = true,
        };
        Try(name, () =>
            ConfirmAndSend($"user '{name}'", "Change the password", "/v3/auth/user/changepw", request));
    }
}
