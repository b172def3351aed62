using System.Management.Automation;
using System.Net;
using System.Security;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Adds a user with a password, or one that authenticates only with a certificate.</summary>
[Cmdlet(VerbsCommon.New, "KvUser", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium,
    DefaultParameterSetName = "Password")]
[OutputType(typeof(KvUser))]
public sealed class NewKvUserCommand : KvConnectedCommandBase
{
    /// <summary>The user's name.</summary>
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = "Password", ValueFromPipelineByPropertyName = true)]
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = "NoPassword", ValueFromPipelineByPropertyName = true)]
    [ValidateNotNullOrEmpty]
    public string Name { get; set; } = string.Empty;

    /// <summary>The user's password.</summary>
    [Parameter(Mandatory = true, Position = 1, ParameterSetName = "Password", ValueFromPipelineByPropertyName = true)]
    [SecretTransformation]
    [ValidateNotNull]
    public SecureString? Password { get; set; }

    /// <summary>The user's name and password.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "Credential", ValueFromPipeline = true)]
    [CredentialTransformation]
    [ValidateNotNull]
    public PSCredential? Credential { get; set; }

    /// <summary>The user cannot log in with a password, only with a client certificate whose common name is the user's
    /// name.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "NoPassword", ValueFromPipelineByPropertyName = true)]
    [UnsetTransformation(false)]
    public SwitchParameter NoPassword { get; set; }

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        var name = Credential?.UserName ?? Name;
        if (!NoPassword && Password is null && Credential is null)
        {
            var message = $"The user '{name}' needs a password, because -NoPassword is $false. "
                + "Specify -Password or -Credential instead.";
            Report(
                new KvValueException(KvErrorId.ParameterConflict, ErrorCategory.InvalidArgument, message),
                name);
            return;
        }

        if (!ShouldProcess($"user '{name}'", "Add"))
        {
            return;
        }

        Try(name, () =>
        {
            var request = new UserRequest
            {
                Name = name,
                Password = NoPassword ? null : new NetworkCredential(string.Empty, Credential?.Password ?? Password).Password,
                Options = NoPassword ? new UserOptions { NoPassword = true } : null,
            };
            Send((client, call) => client.AuthChangeAsync("user/add", request, call));
            WriteObject(new KvUser(name, []));
        });
    }
}
