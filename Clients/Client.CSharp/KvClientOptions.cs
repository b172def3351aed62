using System.Data.Common;
using System.Globalization;
using Kv.Client.Core.Host;
using Kv.Client.Core.Logins;
using Kv.Client.Transport;
using Kv.Common.Options;
using Microsoft.Extensions.Logging;

namespace Kv.Client;

/// <summary>The settings of a <see cref="KvClient"/>, which copies them when it is created.</summary>
public sealed class KvClientOptions
{
    /// <summary>The members, as URLs or host:port pairs, in the order in which they are tried. A password
    /// goes to another machine without TLS only if the endpoint starts with http://.</summary>
    public IList<string> Endpoints { get; } = [];

    /// <summary>The name of a stored profile, or the path of a .kvprofile file from Export-KvProfile. The
    /// client takes its endpoints and authorities, and uses only its cluster or a successor from a restore or
    /// repair. <see cref="CaFile"/> overrides the authorities. <see cref="Endpoints"/> overrides the
    /// endpoints, and turns off the check of the cluster.</summary>
    public string? Profile { get; set; }

    /// <summary>A PEM file with the authorities that verify the servers. By default, those of the system.</summary>
    public string? CaFile { get; set; }

    /// <summary>A PEM file with the client certificate. It is read for each new connection.</summary>
    public string? CertFile { get; set; }

    /// <summary>A PEM file with the certificate's private key, unless it is in <see cref="CertFile"/>.</summary>
    public string? KeyFile { get; set; }

    /// <summary>The user to log in as.</summary>
    public string? User { get; set; }

    /// <summary>The user's password.</summary>
    public string? Password { get; set; }

    /// <summary>A file with the user's password. It is read at each login.</summary>
    public string? PasswordFile { get; set; }

    /// <summary>Where each login gets the token of this pipeline or pod, instead of a password: <c>github</c>, <c>env:NAME</c> or
    /// <c>file:PATH</c>. <c>kerberos</c> logs in with the domain account of the process, and makes
    /// <see cref="User"/> optional. An identity needs TLS, and members with --identity-file.</summary>
    public string? Identity { get; set; }

    /// <summary>The audience of the token that is requested from GitHub.</summary>
    public string? Audience { get; set; }

    /// <summary>An encrypted file in which settings from AddKvConfiguration are kept, so that the application
    /// starts during an outage. Calls of a <see cref="KvClient"/> never read it.</summary>
    public string? CacheFile { get; set; }

    /// <summary>The time limit of a call, including its retries. The default is 10 seconds.</summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>How long a member may ignore a probe before the client switches to one that responds. The default is 1
    /// second.</summary>
    public TimeSpan FailoverTimeout { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>How long a lock or leadership lasts without a renewal. The default is 15 seconds.</summary>
    public TimeSpan LockTimeToLive { get; set; } = TimeSpan.FromSeconds(15);

    /// <summary>Creates the logger of the category Kv.Client.</summary>
    public ILoggerFactory? LoggerFactory { get; set; }

    /// <summary>The clock for leases, retries and watches. Deadlines on the network use the system's.</summary>
    public TimeProvider TimeProvider { get; set; } = TimeProvider.System;

    /// <summary>Reads a connection string such as <c>Endpoints=a:2379,b:2379;Timeout=5</c>. Its keys are the names of the properties,
    /// and times are in seconds.</summary>
    /// <exception cref="ArgumentException">A key is unknown, or a value is invalid.</exception>
    public static KvClientOptions Parse(string connectionString)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(connectionString);
        var options = new KvClientOptions();
        var pairs = new DbConnectionStringBuilder { ConnectionString = connectionString };
        foreach (var endpoint in Take(nameof(Endpoints))?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [])
        {
            options.Endpoints.Add(endpoint);
        }

        options.Profile = Take(nameof(Profile));
        (options.CaFile, options.CertFile, options.KeyFile) = (Take(nameof(CaFile)), Take(nameof(CertFile)), Take(nameof(KeyFile)));
        (options.User, options.Password, options.PasswordFile) = (Take(nameof(User)), Take(nameof(Password)), Take(nameof(PasswordFile)));
        (options.Identity, options.Audience) = (Take(nameof(Identity)), Take(nameof(Audience)));
        options.CacheFile = Take(nameof(CacheFile));
        options.Timeout = TakeTime(nameof(Timeout)) ?? options.Timeout;
        options.FailoverTimeout = TakeTime(nameof(FailoverTimeout)) ?? options.FailoverTimeout;
        options.LockTimeToLive = TakeTime(nameof(LockTimeToLive)) ?? options.LockTimeToLive;
        // An unknown key may be the rest of a password that lacks its quotes.
        Require(pairs.Count == 0, options.Password is null
            ? $"unknown key in the connection string: {string.Join(", ", pairs.Keys.Cast<string>())}"
            : "unknown key in the connection string; put quotes around a password with a semicolon");
        return options;

        string? Take(string key) => pairs.TryGetValue(key, out var value) && pairs.Remove(key) ? (string)value : null;

        TimeSpan? TakeTime(string key) => Take(key) is not { } text ? null
            : double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds) && seconds is >= 0 and < int.MaxValue
                ? TimeSpan.FromSeconds(seconds)
                : throw new ArgumentException($"{key} must be a number of seconds");
    }

    internal ClientSettings ToSettings()
    {
        var profile = string.IsNullOrEmpty(Profile) ? null : ReadProfile(Profile);
        Require(
            Endpoints.Count > 0 || profile is not null, "Endpoints is missing; specify Endpoints or Profile");
        Require(Password is null || PasswordFile is null, "Password and PasswordFile cannot be used together");
        Require(Identity is null || (Password ?? PasswordFile) is null, "Identity and a password cannot be used together");
        Require(
            IdentitySource.NamesKerberos(Identity)
            || string.IsNullOrEmpty(User) == ((Password ?? PasswordFile ?? Identity) is null),
            "a login needs User, and Password, PasswordFile or Identity");
        Require(KeyFile is null || CertFile is not null, "KeyFile needs CertFile");
        RequireTime(Timeout, nameof(Timeout));
        RequireTime(FailoverTimeout, nameof(FailoverTimeout));
        RequireTime(LockTimeToLive, nameof(LockTimeToLive));
        IReadOnlyList<string> endpoints = Endpoints.Count > 0 ? [.. Endpoints] : profile!.Endpoints;
        return new ClientSettings
        {
            Endpoints = endpoints,
            PlainLogins = ClientSettings.PlainLoginsFor(endpoints),
            Cluster = Endpoints.Count == 0 && profile?.ClusterId is { } id ? new(id) : null,
            AuthorityFile = string.IsNullOrEmpty(CaFile) ? profile?.AuthorityFile ?? "" : CaFile,
            Names = profile is null
                ? SettingNames.Options : SettingNames.Options with { Authority = "Profile or CaFile" },
            CertificateFile = CertFile ?? "",
            KeyFile = KeyFile ?? "",
            User = User ?? "",
            Password = Password ?? "",
            PasswordFile = PasswordFile ?? "",
            Identity = Identity is null ? null : new IdentitySource(Identity, Audience),
            DialTimeout = Timeout / 2,
            CommandTimeout = Timeout,
            FailoverTimeout = FailoverTimeout,
            KeepAliveTimeout = Timeout,
            Time = TimeProvider,
            Logger = LoggerFactory?.CreateLogger(KvClient.ActivitySourceName),
        };
    }

    private static ClusterProfile ReadProfile(string nameOrPath)
    {
        try
        {
            return ClusterProfile.Open(nameOrPath);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw new ArgumentException($"invalid Profile: {problem.Message}", problem);
        }
    }

    private static void RequireTime(TimeSpan time, string name) =>
        Require(
            time.TotalMilliseconds >= 10 && time == Durations.Clamp(time),
            $"{name} must be between 10 ms and 24 days");

    private static void Require(bool condition, string message)
    {
        if (!condition)
        {
            throw new ArgumentException(message);
        }
    }
}
