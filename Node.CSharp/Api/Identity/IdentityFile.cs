using System.Buffers.Binary;
using System.Security.Cryptography;
using Kv.Node.Diagnostics;
using Kv.Node.Options;

namespace Kv.Node.Api.Identity;

internal sealed record Issuer(IssuerRules Rules, IssuerKeys Keys);

/// <summary>The issuers of --identity-file, as the file changes.</summary>
internal sealed class IdentityFile(string path, NodeMetrics metrics, TimeProvider clock, ILogger logger) : IDisposable
{
    private const int BytesMax = 4 << 20;

    private readonly PeriodicTimer _timer = new(TimeSpan.FromSeconds(1), clock);

    /// <summary>They outlast changes to the file, because their issuer may be down.</summary>
    private Dictionary<KeySource, IssuerKeys> _keys = [];

    private volatile Dictionary<string, Issuer>? _issuers;
    private byte[]? _seen;
    private byte[]? _loaded;

    /// <summary>Null while the file is invalid. Each change creates a new object.</summary>
    public IReadOnlyDictionary<string, Issuer>? Issuers => _issuers;

    /// <exception cref="OptionsException">The file is unreadable or too large.</exception>
    public static byte[] Read(string path)
    {
        try
        {
            // Editors on Windows must be able to replace it at any time.
            using var file = new BinaryReader(new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete));
            return file.BaseStream.Length is <= BytesMax and var length ? file.ReadBytes((int)length) : throw new IOException($"it exceeds {BytesMax >> 20} MiB");
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or NotSupportedException)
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

    /// <summary>Applies a change before it returns. The task completes when the keys that were due have been read.</summary>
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
        if (_loaded is null || (content.AsSpan().SequenceEqual(_seen) && !content.AsSpan().SequenceEqual(_loaded)))
        {
            Load(content, failure);
        }

        _seen = content;
        metrics.IdentityProblems.Set(_issuers is null ? 1 : _keys.Values.Count(keys => !keys.IsWorking));
        metrics.IdentityFileHash.Set(BinaryPrimitives.ReadUInt32BigEndian(SHA256.HashData(_loaded!)));
        return Task.WhenAll(_keys.Values.Select(keys => keys.RefreshAsync()));
    }

    public void Dispose() => _timer.Dispose();

    private void Load(byte[] content, OptionsException? failure)
    {
        _loaded = content;
        try
        {
            var issuers = failure is null ? new IdentityRules(path).Parse(content) : throw failure;
            _keys = issuers.Values.ToDictionary(one => one.Source, one => _keys.GetValueOrDefault(one.Source) ?? new IssuerKeys(one.Source, clock, logger));
            _issuers = issuers.ToDictionary(one => one.Key, one => new Issuer(one.Value, _keys[one.Value.Source]), StringComparer.Ordinal);
            logger.IdentityFileLoaded(path);
        }
        // Whatever the cause, a rule that was meant to be revoked must not stay in force.
        catch (Exception problem)
        {
            _issuers = null;
            logger.IdentityFileInvalid(problem.Message);
        }
    }
}
