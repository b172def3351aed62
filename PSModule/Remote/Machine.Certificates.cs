using System.Collections;
using System.Linq;
using System.Threading.Tasks;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Remote;

/// <summary>The steps for the client port's own certificate.</summary>
internal sealed partial class Machine
{
    /// <summary>The certificate of the settings that wait for their installation, or null.</summary>
    public CertificateFacts? StagedCertificate { get; private set; }

    /// <summary>Checks the certificate that the machine will have, and adds it to the staged
    /// settings.</summary>
    public async Task<CertificateFacts> StageCertificateAsync(Installation next) => StagedCertificate =
        await CheckCertificateAsync(next.Settings, next.Certificate, stages: true).ConfigureAwait(false);

    /// <summary>Replaces the certificate of the running member with the staged one. The end of the command
    /// undoes that, unless <see cref="EndRenewalAsync"/> comes first.</summary>
    public Task BeginRenewalAsync() => session.RunAsync("BeginRenewal");

    public Task EndRenewalAsync(bool keeps) => ChangeAsync("EndRenewal", new { keeps });

    /// <summary>After an edit, a running member still has the certificate of the applied settings.</summary>
    private async Task<CertificateFacts?> ReadCertificateAsync() =>
        Facts.Version >= Require.OldestRelease
        && new[] { Facts.Settings, Facts.Applied }.FirstOrDefault(one => one.HasOwnCertificate()) is { } own
            ? await CheckCertificateAsync(own, input: null, stages: false).ConfigureAwait(false)
            : null;

    private async Task<CertificateFacts> CheckCertificateAsync(
        SettingsText settings, CertificateInput? input, bool stages)
    {
        var isInstalled = input is null && settings.UsesInstalledFile(Facts);
        var issuers = isInstalled ? [] : Authorities.OfThisComputer().Concat(input?.Certificates ?? []);
        var result = await session.RunAsync("CheckCertificate", new
        {
            HostName = (Facts with { Settings = settings }).ClientUrl.IdnHost,
            Files = new Hashtable(input?.Files ?? []) { ["issuers.pem"] = Authorities.ToPem(issuers) },
            IsNew = input is not null,
            CopiesInstalled = stages && isInstalled,
            File = input?.CertificateName ?? settings[CertificateSettings.File],
            KeyFile = input?.KeyFileName ?? settings[CertificateSettings.KeyFile],
            PasswordFile = input?.PasswordFileName ?? settings[CertificateSettings.PasswordFile],
            Store = settings[CertificateSettings.Store],
            StoreIssuer = settings[CertificateSettings.StoreIssuer],
        }).ConfigureAwait(false);
        var found = NodeOutput.Certificate(result.Get<string[]>("Lines"), result.Find<string>("Problem"));
        var folder = result.Get<string>("Folder");
        var problems = found.Problems.Select(text => input?.Translate(text, folder) ?? text);
        return found with { Problems = [.. problems.Select(text => text.TrimEnd('.'))] };
    }
}
