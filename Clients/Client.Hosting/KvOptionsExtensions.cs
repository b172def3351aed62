using System.Diagnostics.CodeAnalysis;
using Kv.Client.Hosting;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Protects options from invalid settings in Kv.</summary>
public static class KvOptionsExtensions
{
    /// <summary>Keeps the last valid options while the settings cannot be bound or fail their validation. The
    /// health check of the settings is then degraded, the log names the revision, and the revision is not
    /// cached. If the settings are invalid at the start, the options come from the cache. Without a cache,
    /// such settings stop the host.</summary>
    public static OptionsBuilder<TOptions> KeepLastValid<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicParameterlessConstructor)] TOptions>(
        this OptionsBuilder<TOptions> builder)
        where TOptions : class
    {
        ArgumentNullException.ThrowIfNull(builder);
        var (services, kept) = (builder.Services, new LastValidOptions<TOptions>(builder.Name));
        services.AddSingleton(kept).AddSingleton<ILastValidOptions>(kept);
        services.TryAddTransient<OptionsFactory<TOptions>>();
        services.AddTransient<IOptionsFactory<TOptions>, LastValidOptions<TOptions>.Factory>();
        SettingsValidation.AddTo(services);
        return builder.ValidateOnStart();
    }
}
