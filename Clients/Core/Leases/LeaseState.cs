using Kv.Client.Core.Host;

namespace Kv.Client.Core.Leases;

/// <summary>Decides when a lease is renewed, and when it is lost.</summary>
/// <param name="Renewed">When the last successful renewal was sent. Its response may have been slow.</param>
internal readonly record struct LeaseState(TimeSpan Life, TimeSpan Renewed)
{
    public TimeSpan RenewalTime => Renewed + Life.Times(1.0 / 3);

    /// <summary>The rest of the time to live covers clock drift and the time to stop.</summary>
    public TimeSpan LossTime => Renewed + SafeLife(Life);

    public static TimeSpan SafeLife(TimeSpan life) => life.Times(0.9);

    public static LeaseState Of(Renewal grant) =>
        new(Durations.Clamp(TimeSpan.FromSeconds(grant.Response.Ttl)), grant.Sent);

    /// <summary>The responses of concurrent renewals may arrive in any order.</summary>
    public LeaseState After(Renewal renewal) => this with { Renewed = Durations.Max(Renewed, renewal.Sent) };
}
