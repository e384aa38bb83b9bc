using System.Diagnostics;
using Tsdb.LoadGenerator.Sending;

namespace Tsdb.LoadGenerator.Tenants;

/// <summary>Compares 1,000 tenants with 1,000 series each against the default tenant with the same 1 M series, using identical requests.</summary>
internal static class ManyTenantsRun
{
    private const int Tenants = 1000;
    private const int Hosts = 100; // per tenant
    private const int Rounds = 30;
    private const int Connections = 8;

    public static void Run(string program, int pairs, double scale)
    {
        int tenants = (int)Math.Ceiling(Tenants * scale);
        byte[][] bodies = [.. Enumerable.Range(0, tenants).Select(tenant => HostLines.Of(tenant * Hosts, Hosts))];
        Pairs.Compare(pairs, ["M samples/s", "M samples per CPU second", "peak memory, MB", "restart after a kill, s"], areMany =>
        {
            using var server = new ServerProcess(program);
            string one = server.AddTenant("default");
            RequestHead[] heads = [.. bodies.Select((_, tenant) => server.HeadOf("/write?precision=ms", areMany ? server.AddTenant($"team-{tenant}") : one))];
            server.Restart(); // otherwise creating the tenants would have warmed up the JIT on one side only
            (double before, var clock) = (server.CpuSeconds, Stopwatch.StartNew());
            server.OnConnectionsAsync(Connections, (number, connection) =>
            {
                for (int request = number; request < Rounds * tenants; request += Connections)
                {
                    connection.Expect(204, heads[request % tenants], bodies[request % tenants]);
                }
            }).GetAwaiter().GetResult();
            double millions = Rounds * tenants * Hosts * HostLines.Fields / 1e6;
            return [millions / clock.Elapsed.TotalSeconds, millions / (server.CpuSeconds - before), server.PeakMegabytes, server.Restart()];
        });
    }
}
