using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Kv.Client.Hosting;

internal interface ILastValidOptions
{
    /// <summary>Creates the options from the current configuration, and returns the error if that
    /// fails.</summary>
    IEnumerable<string> FindProblems(IServiceProvider scope);
}

/// <summary>The last instance of some options that could be bound and validated.</summary>
/// <param name="name">The name of the options; empty for the default.</param>
internal sealed class LastValidOptions<
    [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicParameterlessConstructor)] TOptions>(
    string name) : ILastValidOptions
    where TOptions : class
{
    private volatile TOptions? _valid;

    public string Name => name;

    public IEnumerable<string> FindProblems(IServiceProvider scope)
    {
        try
        {
            _valid = scope.GetRequiredService<OptionsFactory<TOptions>>().Create(name);
            return [];
        }
        catch (Exception problem) when (problem is not ObjectDisposedException)
        {
            // The application's own code configures and validates options, and can throw anything.
            return [$"{typeof(TOptions).Name}: {problem.Message}"];
        }
    }

    private TOptions Create(OptionsFactory<TOptions> factory, IConfiguration? configuration)
    {
        try
        {
            return _valid = factory.Create(name);
        }
        catch (Exception)
        {
            // The source of the settings reports the problem once, instead of each request.
            if ((_valid ??= TryCreateFromCache(factory, configuration)) is { } valid)
            {
                return valid;
            }

            throw;
        }
    }

    /// <summary>An instance that starts during an invalid deployment gets the options that it had
    /// before.</summary>
    private TOptions? TryCreateFromCache(OptionsFactory<TOptions> factory, IConfiguration? configuration)
    {
        var create = SettingsProvider.AllOf(configuration).Aggregate(
            () => factory.Create(name), (inner, provider) => () => provider.WithCachedSettings(inner));
        try
        {
            return create();
        }
        catch (Exception)
        {
            // The caller throws the error for the current settings.
            return null;
        }
    }

    /// <summary>Replaces the factory behind IOptions, IOptionsSnapshot and IOptionsMonitor.</summary>
    internal sealed class Factory(
        OptionsFactory<TOptions> standard, IEnumerable<LastValidOptions<TOptions>> kept,
        IConfiguration? configuration = null) : IOptionsFactory<TOptions>
    {
        public TOptions Create(string name) =>
            kept.FirstOrDefault(one => one.Name == name)?.Create(standard, configuration)
            ?? standard.Create(name);
    }
}
