using Tsdb.Server.Configuration;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Access.Guarding;

/// <summary>The <c>basic_auth_users</c> of Prometheus' web configuration. Safe for concurrent use.</summary>
internal sealed class BasicUsers(ServerOptions options, PasswordVerifier passwords)
{
    private volatile IReadOnlyDictionary<string, string> _hashes = options.Web!.Users;

    public bool Exist => _hashes.Count > 0;

    public void Replace(IReadOnlyDictionary<string, string> hashes) => _hashes = hashes;

    /// <summary>Returns the user whose name and password a request has; otherwise null.</summary>
    public async ValueTask<KnownIdentity?> AuthenticateAsync(HttpContext context)
    {
        IReadOnlyDictionary<string, string> hashes = _hashes;
        if (hashes.Count == 0 || RequestSecret.FindBasic(context.Request) is not var (name, password))
        {
            return null;
        }

        // An unknown name takes as long as a wrong password.
        string? hash = hashes.GetValueOrDefault(name);
        bool isRight = await passwords.VerifyAsync(name, password, hash ?? hashes.Values.First(), context.Connection.RemoteIpAddress, context.RequestAborted);
        string[] tenants = options.Monitoring.Tenant == MonitoringSettings.Tenant.Default ? [] : [options.Monitoring.Tenant];
        return isRight && hash is not null ? new KnownIdentity(name, hash, options.UserRights, TenantScope.Of(tenants, options.UserRights)) : null;
    }

    /// <summary>Returns false once a reload has removed a user or changed the password.</summary>
    public bool Contains(KnownIdentity user) => _hashes.GetValueOrDefault(user.Name!) == user.PasswordHash;
}
