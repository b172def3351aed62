using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace Kv.Client.Hosting;

/// <summary>Lets the sources of an application validate its options. It is a hosted service, because a host
/// starts those only after the options have passed ValidateOnStart.</summary>
internal sealed class SettingsValidation(
    IConfiguration configuration, IEnumerable<ILastValidOptions> options, IServiceScopeFactory scopes)
    : IHostedService
{
    public static void AddTo(IServiceCollection services) =>
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IHostedService, SettingsValidation>());

    public Task StartAsync(CancellationToken cancellationToken)
    {
        foreach (var provider in SettingsProvider.AllOf(configuration))
        {
            provider.Source.Validate = FindProblem;
            provider.Loader?.Applied.Review();
        }

        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private string? FindProblem()
    {
        using var scope = scopes.CreateScope();
        var problems = options.SelectMany(one => one.FindProblems(scope.ServiceProvider)).ToList();
        return problems.Count == 0 ? null : string.Join(' ', problems);
    }
}
