using Kv.Node.Engine.Pipeline;
using Kv.Node.V2.Auth;

namespace Kv.Node.V2;

/// <summary>Registers the services of the v2 API.</summary>
internal static class V2Services
{
    /// <summary>Adds the services of the complete v2 API. Without them, /v2 returns 404.</summary>
    public static IServiceCollection AddV2Api(this IServiceCollection services) =>
        services
            .AddSingleton<V2MemberChanges>()
            .AddSingleton<V2Members>()
            .AddSingleton<V2Stats>()
            .AddSingleton<V2AuthEndpoints>()
            .AddSingleton<V2Api>();

    /// <summary>Adds the services for v2 keys, which the discovery registry also needs.</summary>
    public static IServiceCollection AddV2Keys(this IServiceCollection services) =>
        services
            .AddSingleton<V2Responses>()
            .AddSingleton(static provider => V2WatchHub.Start(provider.GetRequiredService<Applier>()))
            .AddSingleton<V2ReadCounts>()
            .AddSingleton<V2Keys>()
            .AddSingleton<V2AuthStore>()
            .AddSingleton<V2Access>();
}
