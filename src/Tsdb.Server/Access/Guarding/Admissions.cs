using System.Collections.Concurrent;
using System.Security.Claims;
using Tsdb.Server.Access.Registering;

namespace Tsdb.Server.Access.Guarding;

/// <summary>
/// Remembers which token ASP.NET has let use which route, until the registry changes. Senders bring the same again and again, and hashing it and asking
/// the handlers each time would slow small writes down. Safe for concurrent use.
/// </summary>
internal sealed class Admissions(RegistryStore registry, TimeProvider time)
{
    private const int Most = 50_000; // one token can come under any user's name
    private const int LongestHeader = 256;

    private volatile Table _table = new(registry.Current);

    /// <summary>Lets a request in as the same was before; false when ASP.NET has to be asked.</summary>
    public bool TryAdmit(HttpContext context)
    {
        Table table = _table;
        if (!ReferenceEquals(table.Registry, registry.Current) || table.IsFull)
        {
            _table = table = new Table(registry.Current);
        }

        if (table.Users.TryGetValue(KeyOf(context), out (ClaimsPrincipal User, AccessToken Token) known) && !known.Token.HasExpired(time))
        {
            context.User = known.User;
            return true;
        }

        context.Features.Set(table); // should the registry change before the answer, that goes into a table that counts no more
        return false;
    }

    /// <summary>Remembers a request that ASP.NET has let in, if its header alone says who makes it.</summary>
    public static void Remember(HttpContext context)
    {
        if (context.User.Identity is KnownIdentity { Token: { } token } && KeyOf(context) is { Header.Length: <= LongestHeader, Route: RouteEndpoint } key
            && SentSecret.InHeader(key.Header) is not null)
        {
            context.Features.Get<Table>()?.Add(key, (context.User, token));
        }
    }

    private static (string Header, Endpoint? Route) KeyOf(HttpContext context) => (context.Request.Headers.Authorization.ToString(), context.GetEndpoint());

    private sealed class Table(Registry registry)
    {
        private int _count;

        public Registry Registry => registry;

        public ConcurrentDictionary<(string, Endpoint?), (ClaimsPrincipal, AccessToken)> Users { get; } = [];

        public bool IsFull => Volatile.Read(ref _count) >= Most;

        public void Add((string, Endpoint?) key, (ClaimsPrincipal, AccessToken) user) => Interlocked.Add(ref _count, Users.TryAdd(key, user) ? 1 : 0);
    }
}
