using System.Management.Automation;
using System.Net;
using System.Security;
using Kv.PowerShell.Access;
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
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    public string Name { get; set; } = string.Empty;

    /// <summary>The user's password.</summary>
    [Parameter(Mandatory = true, Position = 1, ParameterSetName = "Password", ValueFromPipelineByPropertyName = true)]
    [SecretTransformation]
    [AllowNull]
    [NotEmpty]
    public SecureString? Password { get; set; }

    /// <summary>The user's name and password.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "Credential", ValueFromPipeline = true)]
    [CredentialTransformation]
    [AllowNull]
    [NotEmpty]
    public PSCredential? Credential { get; set; }

    /// <summary>The user cannot log in with a password, only with a client certificate whose common name is the user's
    /// name.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "NoPassword", ValueFromPipelineByPropertyName = true)]
    [UnsetTransformation(false)]
    public SwitchParameter NoPassword { get; set; }

    private protected override void ProcessItem()
    {
        var name = Credential?.UserName ?? Name;
        Try(name, () => Add(name, Credential?.Password ?? Password));
    }

    private void Add(string name, SecureString? password)
    {
        AccessPolicy.RequireName(name);
        if (!NoPassword && password is null)
        {
            throw KvValueException.Conflict($"The user '{name}' needs a password, because -NoPassword is "
                + "$false. Specify -Password or -Credential instead.");
        }

        var request = new UserAddRequest(name)
        {
            Password = NoPassword ? null : new NetworkCredential(string.Empty, password).Password,
            Options = NoPassword ? new(NoPassword: true) : null,
        };
        if (ConfirmAndSend($"user '{name}'", "Add", request))
        {
            WriteObject(new KvUser(name, []));
        }
    }
}
