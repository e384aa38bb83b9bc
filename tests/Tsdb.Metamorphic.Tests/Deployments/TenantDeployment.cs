using Tsdb.Metamorphic.Tests.Calls;
using Tsdb.Testing.Files;

namespace Tsdb.Metamorphic.Tests.Deployments;

/// <summary>A tenant, beside the default one.</summary>
internal sealed class TenantDeployment(TemporaryDirectory directory) : SharedDeployment(directory)
{
    public override Caller Neighbor => Nodes[0].Caller;

    private Caller User => Nodes[0].Caller with { Tenant = "shop" };

    public override async Task StartAsync()
    {
        await base.StartAsync();
        await Neighbor.RequireAsync(Request.Post("/api/v1/admin/tenants", ("name", User.Tenant)));
    }

    public override Task<string> ChangeAsync(Func<Caller, Task<string>> change, bool onlyWrites) => change(User);

    public override Task<Caller> ReaderAsync() => Task.FromResult(User);
}
