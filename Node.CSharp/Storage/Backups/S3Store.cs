using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Amazon;
using Amazon.Runtime;
using Amazon.Runtime.CredentialManagement;
using Amazon.S3;
using Amazon.S3.Model;
using Amazon.SSO;
using Amazon.SSOOIDC;
using Amazon.SecurityToken;
using Kv.Common.Net;
using Kv.Node.Options;
using Microsoft.AspNetCore.WebUtilities;

namespace Kv.Node.Storage.Backups;

/// <summary>Stores a backup in a bucket of Amazon S3 or a compatible store. The SDK finds credentials, region and endpoint as in
/// all AWS tools. The address can also contain an endpoint and a region.</summary>
internal sealed class S3Store : IBackupStore
{
    private readonly Lazy<AmazonS3Client> _client;
    private readonly string _bucket;
    private readonly string _prefix;

    private S3Store(Lazy<AmazonS3Client> client, string address, string bucket, string prefix)
    {
        (_client, Address, _bucket) = (client, address, bucket);
        _prefix = prefix.Length == 0 ? "" : prefix + "/";
    }

    public string Address { get; }

    /// <summary>Opens a destination without contacting it.</summary>
    /// <param name="address">Such as <c>s3://bucket/prefix?endpoint=https://minio:9000&amp;region=eu-west-1</c>.</param>
    /// <exception cref="FormatException">The address is invalid.</exception>
    public static S3Store Open(string address)
    {
        if (!Uri.TryCreate(address, UriKind.Absolute, out var url) || url.Host.Length == 0 || url.UserInfo.Length > 0)
        {
            throw new FormatException("expected s3://bucket/prefix, without credentials");
        }

        var query = QueryHelpers.ParseQuery(url.Query);
        var (endpoint, region) = (query.GetValueOrDefault("endpoint").ToString(), query.GetValueOrDefault("region").ToString());
        if (query.Keys.FirstOrDefault(name => name is not ("endpoint" or "region")) is { } unknown)
        {
            throw new FormatException($"unknown parameter {unknown}: expected endpoint or region");
        }

        if (endpoint.Length > 0 && !(Uri.TryCreate(endpoint, UriKind.Absolute, out var server) && server.Scheme is "http" or "https"))
        {
            throw new FormatException("expected an endpoint such as https://minio:9000");
        }

        // The SDK reads files and may query the network for its settings. In this mode, the next use retries after a failure.
        var shown = new BackupOptions { To = address }.ShownTo;
        var client = new Lazy<AmazonS3Client>(() => NewClient(endpoint, region, shown), LazyThreadSafetyMode.PublicationOnly);

        // The host of a Uri is in lower case, as bucket names must be.
        return new S3Store(client, shown, url.Host, Uri.UnescapeDataString(url.AbsolutePath).Trim('/'));
    }

    public Task PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken token) =>
        TryAsync("write", name, () => _client.Value.PutObjectAsync(Request(name, content), token));

    public async Task PutVerifiedAsync(string name, ReadOnlyMemory<byte> content, CancellationToken token)
    {
        await PutAsync(name, content, token);
        var isEqual = await TryAsync("read", name, async () =>
        {
            using var response = await _client.Value.GetObjectAsync(_bucket, _prefix + name, token);
            return await BackupFiles.MatchesAsync(response.ResponseStream, content, token);
        });
        if (!isEqual)
        {
            throw BackupStoreException.Changed(Address, name);
        }
    }

    public async Task<bool> TryCreateAsync(string name, ReadOnlyMemory<byte> content, CancellationToken token)
    {
        try
        {
            var request = Request(name, content);
            request.IfNoneMatch = "*";
            await TryAsync("write", name, () => _client.Value.PutObjectAsync(request, token));
            return true;
        }
        catch (BackupStoreException refused) when (refused.InnerException is AmazonS3Exception { StatusCode: HttpStatusCode.PreconditionFailed or HttpStatusCode.Conflict })
        {
            return false;
        }
        catch (BackupStoreException refused) when (refused.InnerException is AmazonS3Exception { StatusCode: HttpStatusCode.NotImplemented })
        {
            await PutAsync(name, content, token);
            return true;
        }
    }

    public Task<byte[]?> GetAsync(string name, CancellationToken token) => TryAsync("read", name, async () =>
    {
        try
        {
            using var response = await _client.Value.GetObjectAsync(_bucket, _prefix + name, token);
            return await BackupFiles.ReadAllAsync(response.ResponseStream, response.ContentLength, token);
        }
        catch (AmazonS3Exception missing) when (missing.ErrorCode == "NoSuchKey")
        {
            return null;
        }
    });

    public Task<bool> ExistsAsync(string name, CancellationToken token) => TryAsync("read", name, async () =>
    {
        try
        {
            await _client.Value.GetObjectMetadataAsync(_bucket, _prefix + name, token);
            return true;
        }
        catch (AmazonS3Exception missing) when (missing.StatusCode == HttpStatusCode.NotFound)
        {
            return false;
        }
        catch (AmazonS3Exception refusal) when (refusal.StatusCode < HttpStatusCode.InternalServerError)
        {
            // The response to HEAD has no body, so only GET returns the reason.
            using var response = await _client.Value.GetObjectAsync(_bucket, _prefix + name, token);
            return true;
        }
    });

    public Task<IReadOnlyList<string>> ListAsync(string folder, CancellationToken token) => TryAsync<IReadOnlyList<string>>("list", folder, async () =>
    {
        var names = new List<string>();
        var request = new ListObjectsV2Request { BucketName = _bucket, Prefix = _prefix + folder, Delimiter = "/" };
        ListObjectsV2Response page;
        do
        {
            page = await _client.Value.ListObjectsV2Async(request, token);
            // The SDK reads any well-formed page, such as a proxy's, as an empty list.
            if (page is { Name: null, IsTruncated: null }
                || (page.IsTruncated == true && (string.IsNullOrEmpty(page.NextContinuationToken) || page.NextContinuationToken == request.ContinuationToken)))
            {
                throw new InvalidDataException("the response is not a valid list of objects");
            }

            names.AddRange((page.CommonPrefixes ?? []).Concat((page.S3Objects ?? []).Select(found => found.Key)));
            request.ContinuationToken = page.NextContinuationToken;
            WatchedStore.ReportProgress(token);
        }
        while (page.IsTruncated == true);

        return [.. names.Select(name => name[(_prefix.Length + folder.Length)..]).Where(name => name.Length > 0).Order(StringComparer.Ordinal)];
    });

    /// <summary>One request per object: some stores have no batch deletion, and others reject the checksum that the SDK sends with it.</summary>
    public async Task DeleteAsync(IReadOnlyList<string> names, CancellationToken token)
    {
        foreach (var name in names)
        {
            try
            {
                await TryAsync("delete", name, () => _client.Value.DeleteObjectAsync(_bucket, _prefix + name, token));
            }
            catch (BackupStoreException refused) when (refused.InnerException is AmazonS3Exception { ErrorCode: "NoSuchKey" })
            {
                // Unlike Amazon's, some stores report this.
            }

            WatchedStore.ReportProgress(token);
        }
    }

    public void Dispose()
    {
        if (_client.IsValueCreated)
        {
            _client.Value.Dispose();
        }
    }

    private static string? Variable(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;

    /// <summary>The region for a custom endpoint. The SDK's own search would also query the metadata service of EC2.</summary>
    private static string ConfiguredRegion() =>
        Variable("AWS_REGION") ?? Variable("AWS_DEFAULT_REGION")
        ?? (new CredentialProfileStoreChain().TryGetProfile(Variable("AWS_PROFILE") ?? "default", out var profile) ? profile.Region?.SystemName : null)
        ?? "us-east-1";

    // The SDK creates these by reflection for roles, web identities and SSO profiles, so the native build must keep them.
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(AmazonSecurityTokenServiceClient))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(AmazonSecurityTokenServiceConfig))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(AmazonSSOClient))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(AmazonSSOConfig))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(AmazonSSOOIDCClient))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(AmazonSSOOIDCConfig))]
    private static AmazonS3Client NewClient(string endpoint, string region, string address)
    {
        var config = new AmazonS3Config
        {
            // WatchedStore ends requests that make no progress.
            Timeout = ClientConfig.MaxTimeout,
            // A failed upload is repeated anyway, so report the problem soon.
            MaxErrorRetry = 2,
            // Many compatible stores do not know the newer checksums. Everything is read back and compared anyway.
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
            // Other stores rarely have a host name for each bucket.
            ForcePathStyle = endpoint.Length > 0 || (Variable("AWS_ENDPOINT_URL") ?? Variable("AWS_ENDPOINT_URL_S3")) is not null,
        };
        // The SDK would read the variables by rules of its own.
        if (EnvironmentProxy.Find() is { } proxy)
        {
            config.SetWebProxy(proxy);
        }

        if (endpoint.Length > 0)
        {
            (config.ServiceURL, config.AuthenticationRegion) = (endpoint, region.Length > 0 ? region : ConfiguredRegion());
        }
        else if (region.Length > 0)
        {
            config.RegionEndpoint = RegionEndpoint.GetBySystemName(region);
        }

        try
        {
            return new AmazonS3Client(config);
        }
        catch (AmazonClientException problem)
        {
            throw new FormatException($"{problem.Message.ReplaceLineEndings(" ")} (set AWS_REGION, or add ?region=NAME to {address})", problem);
        }
    }

    [SuppressMessage("Security", "CA5351", Justification = "Object Lock requires a checksum, and MD5 is the one that all stores accept.")]
    private PutObjectRequest Request(string name, ReadOnlyMemory<byte> content) => new()
    {
        BucketName = _bucket,
        Key = _prefix + name,
        InputStream = MemoryMarshal.TryGetArray(content, out var bytes)
            ? new MemoryStream(bytes.Array!, bytes.Offset, bytes.Count, writable: false)
            : new MemoryStream(content.ToArray(), writable: false),
        MD5Digest = Convert.ToBase64String(MD5.HashData(content.Span)),
        UseChunkEncoding = false,
    };

    /// <summary>True if the object is archived, or its permissions or its server-side key forbid reading it.
    /// Status 500 is not among these responses: AWS says to retry it.</summary>
    internal static bool IsObjectFault(Exception failure) => failure is AmazonServiceException
    {
        StatusCode: < HttpStatusCode.InternalServerError,
        ErrorCode: "InvalidObjectState" or "AccessDenied"
            or "KMS.DisabledException" or "KMS.NotFoundException" or "KMS.KMSInvalidStateException",
    };

    private async Task<T> TryAsync<T>(string operation, string name, Func<Task<T>> work)
    {
        try
        {
            return await work();
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            // The SDK's credential providers and parsers throw exceptions of many unrelated types.
            var reason = failure is AmazonServiceException { ErrorCode.Length: > 0 } refused ? $"{refused.ErrorCode}: {refused.Message}"
                : failure.Message.StartsWith("Failed to resolve AWS credentials", StringComparison.Ordinal)
                ? $"no credentials found: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or create ~/.aws/credentials ({failure.Message.Trim()})"
                : failure.Message;
            throw new BackupStoreException($"cannot {operation} {name} in {Address}: {reason.ReplaceLineEndings(" ")}", failure)
            {
                IsObjectFault = IsObjectFault(failure),
            };
        }
    }
}
