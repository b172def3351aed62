using System.Collections.Generic;
using System.Linq;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Remote;

/// <summary>Checks and renews the certificates that client ports have instead of the cluster key's.</summary>
internal sealed class CertificateChanges(Fleet fleet)
{
    private readonly IConsole _console = fleet.Console;

    /// <summary>The machines that have a new certificate without a restart.</summary>
    public List<string> Renewed { get; } = [];

    /// <summary>Checks the certificates on their machines, and shows what changes for clients.</summary>
    /// <exception cref="RefusalException">A node or its clients could not use a certificate.</exception>
    public void Stage(Installation[] all)
    {
        var own = all.Where(next => next.Settings.HasOwnCertificate()).ToList();
        var found = fleet.OnAll(own, next => fleet[next.Machine].StageCertificateAsync(next));

        // A member still starts with an expired certificate, which must not block other changes.
        Require.None(
            own.SelectMany((next, i) =>
                from problem in found[i].Problems
                where next.ChangesCertificate || found[i].Root is null
                select $"{next}: {problem}. Pass a valid certificate to -CertificateFile, or specify "
                    + "-UseClusterKey."),
            KvErrorId.CertificateInvalid);
        foreach (var next in all.Where(next => next.ChangesCertificate))
        {
            Announce(next);
        }
    }

    /// <summary>Replaces one certificate at a time. Open connections stay open.</summary>
    public void Renew(MachineFacts[] machines)
    {
        foreach (var machine in machines)
        {
            var certificate = fleet[machine].StagedCertificate!;
            if (certificate.HasChainOf(machine.Certificate))
            {
                continue;
            }

            _console.Begin($"Renewing the certificate of {machine}");
            fleet.On([machine], m => m.BeginRenewalAsync());
            var access = fleet.AccessTo(machine);
            var problem = fleet.Settle(
                () => _console.Await(access.TryHandshakeAsync(machine, certificate.Chain[0])),
                found => found is null);
            fleet.On([machine], m => m.EndRenewalAsync(keeps: problem is null));
            Require.That(
                problem is null,
                $"{machine}: the member does not work with the new certificate ({problem}). It was rolled "
                + "back to its previous certificate. Check Get-KvLog, and run the command again.\n"
                + $"Renewed: {(Renewed.Count > 0 ? Renewed.Names() : "none")}.",
                KvErrorId.CertificateInvalid);
            Renewed.Add(machine.Name);
        }
    }

    /// <summary>Returns the authorities that clients need besides the cluster key's, and warns about invalid
    /// certificates.</summary>
    public IEnumerable<byte[]> AuthoritiesOf(ClusterFacts facts)
    {
        var own = facts.Machines.Where(m => m.Certificate is not null).ToList();
        foreach (var machine in own.Where(m => m.Certificate!.Problems.Length > 0))
        {
            _console.Warn($"{machine}: {string.Join("; ", machine.Certificate!.Problems)}. Replace the "
                + "certificate with Update-KvCluster -CertificateFile.");
        }

        var isPartial = facts.Outsiders.Length > 0 || own.Any(m => m.Certificate!.Root is null);
        return own.Select(m => m.Certificate!.Root).OfType<byte[]>()
            .Concat(isPartial ? fleet.Record.OtherAuthorities() : []);
    }

    private void Announce(Installation next)
    {
        if (fleet[next.Machine].StagedCertificate is not { } certificate)
        {
            _console.Warn("Clients that trust only your company's authority can no longer connect. Give them "
                + $"a profile, or {fleet.Record.AuthorityFile}. Profiles and client certificates keep "
                + "working.");
            return;
        }

        var isSame = next.Certificate is not null && certificate.HasChainOf(next.Machine.Certificate);
        _console.Tell($"{next}: {(isSame ? "keeps" : "gets")} the certificate {certificate.Describe()}");
        var known = fleet.Machines.Where(m => !m.Facts.IsEdited).Select(m => m.Facts.Certificate?.Root)
            .OfType<byte[]>().Concat(fleet.Record.OtherAuthorities());
        if (fleet.Machines.Any(m => m.Facts.HasData) && !known.Any(certificate.Root!.SequenceEqual))
        {
            _console.Warn("Clients with an earlier profile or ca.crt cannot verify the new certificates, "
                + $"because those files lack the authority '{certificate.RootName}'. Append it to the files "
                + "first, or replace them afterwards (Export-KvProfile). This computer's profile, client "
                + "certificates and passwords keep working.");
        }
    }
}
