using Tsdb.LoadGenerator.Sending;

namespace Tsdb.LoadGenerator.Tenants;

/// <summary>Small writes with a token, against the same to a server that asks nobody.</summary>
/// <remarks>
/// The difference is smaller than that between two seconds of a machine, or between the code that two processes have compiled. So each pair has new
/// servers, and both are written to at the same time.
/// </remarks>
internal static class TokenRun
{
    private const int Connections = 64;
    private const int Lines = 100;
    private const int Requests = 300; // of a connection, to warm up and again to measure

    private static readonly byte[][] Bodies = [.. Enumerable.Range(0, Connections).Select(number => HostLines.Of(number * Lines, Lines))];

    /// <summary>Measures and prints.</summary>
    public static void Run(string program, int pairs) =>
        Pairs.Print(["M samples a processor second"], [.. Enumerable.Range(0, pairs).Select(_ => MeasurePairAsync(program).GetAwaiter().GetResult())]);

    private static async Task<(double[], double[])> MeasurePairAsync(string program)
    {
        using OwnServer open = new(program), guarded = new(program);
        string secret = guarded.AddTenant("default");
        await Task.WhenAll(MeasureAsync(open, null), MeasureAsync(guarded, secret));
        double[] rates = await Task.WhenAll(MeasureAsync(open, null), MeasureAsync(guarded, secret));
        return ([rates[0]], [rates[1]]);
    }

    private static async Task<double> MeasureAsync(OwnServer server, string? secret)
    {
        await Task.Yield(); // starting the threads takes a while, and the other side is not to wait for it
        RequestHead head = server.HeadOf("/write?precision=ms", secret);
        double before = server.ProcessorSeconds;
        await server.OnConnectionsAsync(Connections, (number, connection) =>
        {
            for (int i = 0; i < Requests; i++)
            {
                connection.Expect(204, head, Bodies[number]);
            }
        });
        return Connections * Requests * Lines * HostLines.Fields / 1e6 / (server.ProcessorSeconds - before);
    }
}
