using System.Collections.Concurrent;
using Microsoft.AspNetCore.Connections.Features;

namespace Tsdb.Server.Access.Guarding;

/// <summary>Tracks anonymous clients, so that the operator who creates the first token sees which clients it locks out. Safe for concurrent use.</summary>
internal sealed class AnonymousClients(AccessPolicy access)
{
    private const int MaxClients = 100;

    private static readonly object RecordedKey = new();

    private readonly ConcurrentDictionary<string, byte> _clients = [];

    /// <summary>The clients, as user agent and IP address.</summary>
    public IEnumerable<string> All => _clients.Keys.Order(StringComparer.Ordinal);

    /// <summary>Records the client of a request, once per connection.</summary>
    public void Record(HttpContext context)
    {
        if (_clients.Count < MaxClients && context.Features.Get<IConnectionItemsFeature>()?.Items.TryAdd(RecordedKey, null) == true
            && access.SecretOf(context.Request) is null)
        {
            string name = context.Request.Headers.UserAgent.ToString();
            _clients.TryAdd($"{(name.Length > 0 ? name : "a client")} at {context.Connection.RemoteIpAddress}", 0);
        }
    }
}
