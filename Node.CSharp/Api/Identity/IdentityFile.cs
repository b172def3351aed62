using System.Buffers.Binary;
using System.Security.Cryptography;
using Kv.Node.Api.Identity.Kerberos;
using Kv.Node.Diagnostics;
using Kv.Node.Options;

namespace Kv.Node.Api.Identity;

internal sealed record Issuer(IssuerRules Rules, IssuerKeys Keys);

/// <summary>The issuers and the domain of --identity-file, as the file changes.</summary>
internal sealed class IdentityFile(
    string path, NodeMetrics metrics, TimeProvider clock, ILogger logger) : IDisposable
{
    private const int BytesMax = 4 << 20;

    private readonly PeriodicTimer _timer = new(TimeSpan.FromSeconds(1), clock);

    /// <summary>They outlast changes to the file, because their issuer may be down.</summary>
    private Dictionary<KeySource, IssuerKeys> _keys = [];

    private volatile Issuer[]? _issuers;
    private volatile Domain? _domain;

    /// <summary>Keeps the SIDs of groups while the file is invalid.</summary>
    private Domain? _lastDomain;

    private byte[]? _seen;
    private byte[]? _loaded;

    /// <summary>Null while the file is invalid. Each change creates a new object.</summary>
    public IReadOnlyList<Issuer>? Issuers => _issuers;

    /// <summary>Null while the file is invalid, or has no section kerberos.</summary>
    public Domain? Domain => _domain;

    /// <exception cref="OptionsException">The file is unreadable or too large.</exception>
    public static byte[] Read(string path)
    {
        try
        {
            // Editors on Windows must be able to replace it at any time.
            const FileShare Shared = FileShare.ReadWrite | FileShare.Delete;
            using var file = new BinaryReader(new FileStream(path, FileMode.Open, FileAccess.Read, Shared));
            var length = file.BaseStream.Length;
            if (length > BytesMax)
            {
                throw new IOException($"it exceeds {BytesMax >> 20} MiB");
            }

            return file.ReadBytes((int)length);
        }
        catch (Exception problem)
            when (problem is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            throw new OptionsException($"cannot read {Path.GetFileName(path)}: {problem.Message}");
        }
    }

    /// <summary>Loads the file before it returns, and then follows it. Never waits for an issuer.</summary>
    public async Task FollowAsync()
    {
        var barrier = new FaultBarrier("identities", metrics, clock, logger);
        do
        {
            barrier.Run(() => _ = PollAsync());
        }
        while (await _timer.WaitForNextTickAsync());
    }

    /// <summary>Applies a change before it returns. The task completes when the keys that were due have been
    /// read.</summary>
    public Task PollAsync()
    {
        var (content, failure) = (Array.Empty<byte>(), default(OptionsException));
        try
        {
            content = Read(path);
        }
        catch (OptionsException problem)
        {
            failure = problem;
        }

        // A change must be seen twice. Half a file could have half a rule, which admits more.
        var isStable = content.AsSpan().SequenceEqual(_seen);
        if (_loaded is null || (isStable && !content.AsSpan().SequenceEqual(_loaded)))
        {
            Load(content, failure);
        }

        _seen = content;
        var groups = _domain?.RefreshAsync() ?? Task.CompletedTask;
        var problems = _keys.Values.Count(keys => !keys.IsWorking) + (_domain?.Problems ?? 0);
        metrics.IdentityProblems.Set(_issuers is null ? 1 : problems);
        metrics.IdentityFileHash.Set(BinaryPrimitives.ReadUInt32BigEndian(SHA256.HashData(_loaded!)));
        return Task.WhenAll(_keys.Values.Select(keys => keys.RefreshAsync()).Append(groups));
    }

    public void Dispose() => _timer.Dispose();

    private void Load(byte[] content, OptionsException? failure)
    {
        _loaded = content;
        try
        {
            if (failure is not null)
            {
                throw failure;
            }

            var rules = new IdentityRules(path);
            var issuers = rules.Parse(content);
            _keys = issuers.Select(issuer => issuer.Source).Distinct().ToDictionary(
                source => source,
                source => _keys.GetValueOrDefault(source) ?? new IssuerKeys(source, clock, logger));
            _domain = _lastDomain = rules.Kerberos is { } kerberos
                ? new Domain(kerberos, _lastDomain, GroupLookup.FindSid, clock, logger)
                : null;
            _issuers = Array.ConvertAll(issuers, issuer => new Issuer(issuer, _keys[issuer.Source]));
            logger.IdentityFileLoaded(path);
            foreach (var warning in rules.Warnings)
            {
                logger.ConfigurationWarning(warning);
            }
        }
        // Whatever the cause, a rule that was meant to be revoked must not stay in force.
        catch (Exception problem)
        {
            (_issuers, _domain) = (null, null);
            logger.IdentityFileInvalid(problem.Message);
        }
    }
}
