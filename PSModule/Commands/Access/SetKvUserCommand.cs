using System.Management.Automation;
using System.Net;
using System.Security;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Commands;

/// <summary>Changes a user's password.</summary>
[Cmdlet(VerbsCommon.Set, "KvUser", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium,
    DefaultParameterSetName = "Password")]
[OutputType(typeof(void))]
public sealed class SetKvUserCommand : KvConnectedCommandBase
{
    /// <summary>The user's name.</summary>
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = "Password", ValueFromPipelineByPropertyName = true)]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvUserCompleter))]
    public string Name { get; set; } = string.Empty;

    /// <summary>The new password.</summary>
    [Parameter(Mandatory = true, Position = 1, ParameterSetName = "Password", ValueFromPipelineByPropertyName = true)]
    [SecretTransformation]
    [AllowNull]
    [NotEmpty]
    public SecureString? Password { get; set; }

    /// <summary>The user's name and new password.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "Credential", ValueFromPipeline = true)]
    [CredentialTransformation]
    [AllowNull]
    [NotEmpty]
    public PSCredential? Credential { get; set; }

    /// <summary>Your current password. With it, you can change your own password without being
    /// root.</summary>
    [Parameter]
    [SecretTransformation]
    [NotUnset]
    public SecureString? OldPassword { get; set; }

    private protected override bool FollowsInput => true;

    private protected override void ProcessItem()
    {
        var name = Credential?.UserName ?? Name;
        var password = new NetworkCredential(string.Empty, Credential?.Password ?? Password).Password;
        Try(name, () =>
        {
            if (OldPassword is null)
            {
                Reset(name, password);
            }
            else if (ShouldProcess($"user '{name}'", "Change the password"))
            {
                var old = new NetworkCredential(string.Empty, OldPassword).Password;
                Send((client, call) =>
                    new SecurityClient(client.Core, call).ChangeOwnPasswordAsync(name, old, password));
                Say("The password has been changed. Connect again with the new password.");
            }
        });
    }

    private void Reset(string name, string password)
    {
        try
        {
            var request = new UserPasswordRequest(name, password, MustTakeEffect: true);
            ConfirmAndSend($"user '{name}'", "Change the password", request);
        }
        catch (KvException failure) when (failure.ErrorId == KvErrorId.PermissionDenied)
        {
            (failure.Advice, failure.RecommendedAction) =
                ("To change your own password, add -OldPassword.", null);
            throw;
        }
    }
}
