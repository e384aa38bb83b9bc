using Tsdb.Metamorphic.Tests.Calls;
using Tsdb.Testing.Files;

namespace Tsdb.Metamorphic.Tests.Deployments;

/// <summary>A token for site a, beside one for site b. The administrator deletes, since a token with a scope may not.</summary>
internal sealed class ScopedDeployment(TemporaryDirectory directory) : SharedDeployment(directory)
{
    private (string? Admin, string? User, string? Neighbor) _tokens;

    public override Caller Neighbor => Nodes[0].Caller with { Token = _tokens.Neighbor };

    private Caller User => Nodes[0].Caller with { Token = _tokens.User };

    public override async Task StartAsync()
    {
        await base.StartAsync();
        string secret = (await File.ReadAllTextAsync(Path.Combine(Nodes[0].Directory, "BOOTSTRAP_SECRET"))).Trim();
        _tokens.Admin = await CreateTokenAsync(Nodes[0].Caller with { BootstrapSecret = secret }, "boss", "read,write,admin", label: null);
        _tokens.User = await CreateTokenAsync(OperatorOf(Nodes[0]), "a", "read,write", "site=a");
        _tokens.Neighbor = await CreateTokenAsync(OperatorOf(Nodes[0]), "b", "read,write", "site=b");
    }

    public override Caller OperatorOf(Node node) => node.Caller with { Token = _tokens.Admin };

    public override Task<string> ChangeAsync(Func<Caller, Task<string>> change, bool onlyWrites) => change(onlyWrites ? User : OperatorOf(Nodes[0]));

    public override Task<Caller> ReaderAsync() => Task.FromResult(User);

    private static async Task<string> CreateTokenAsync(Caller creator, string name, string rights, string? label) =>
        (await creator.DataAsync(Request.Post("/api/v1/admin/tokens", ("name", name), ("allow", rights), ("label", label)))).GetProperty("secret").ToString();
}
