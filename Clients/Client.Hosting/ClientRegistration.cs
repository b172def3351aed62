using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Kv.Client.Hosting;

/// <summary>Registers a connection's client as <see cref="IKvClient"/>, and finds its substitute.</summary>
internal sealed class ClientRegistration(IServiceCollection services, string name)
{
    private static readonly ServiceDescriptor Unkeyed =
        ServiceDescriptor.Singleton<IKvClient>(provider => provider.GetRequiredService<KvClient>());

    private readonly ServiceDescriptor _keyed = ServiceDescriptor.KeyedSingleton<IKvClient>(
        name, (provider, key) => provider.GetRequiredKeyedService<KvClient>(key));

    public void Add()
    {
        services.TryAdd(_keyed);
        services.TryAdd(Unkeyed);
        services.AddSingleton(this);
    }

    /// <summary>Does not create a substituted client, which may lack its connection string.</summary>
    public IKvClient Resolve(IServiceProvider provider)
    {
        var all = provider.GetServices<ClientRegistration>().ToList();
        if (all[0] == this && IsReplaced(Unkeyed) && !IsReplaced(_keyed))
        {
            // With several connections, a real client may be that of another one.
            var substitute = provider.GetRequiredService<IKvClient>();
            if (all.Count == 1 || substitute is not KvClient)
            {
                return substitute;
            }
        }

        return provider.GetKeyedService<IKvClient>(name) ?? provider.GetRequiredKeyedService<KvClient>(name);
    }

    private bool IsReplaced(ServiceDescriptor own)
    {
        var effective = services.LastOrDefault(
            one => one.ServiceType == own.ServiceType && Equals(one.ServiceKey, own.ServiceKey));
        return effective is not null && effective != own;
    }
}
