using Tsdb.LoadGenerator.Sending;

namespace Tsdb.LoadGenerator.Tenants;

/// <summary>Small writes with a token, against the same to a server that asks nobody.</summary>
internal static class TokenRun
{
    private const int Connections = 64;
    private const int Lines = 100;
    private const int Requests = 150; // of a connection, in each measurement
    private const int WarmUps = 3;

    /// <summary>Measures and prints.</summary>
    public static void Run(string program, int pairs)
    {
        using OwnServer open = new(program), guarded = new(program);
        string secret = guarded.AddTenant("default");
        byte[][] bodies = [.. Enumerable.Range(0, Connections).Select(number => HostLines.Of(number * Lines, Lines))];
        for (int round = 0; round < 2 * WarmUps; round++)
        {
            Measure(round % 2 == 0);
        }

        Pairs.Compare(pairs, ["M samples a processor second"], Measure);

        double[] Measure(bool withToken)
        {
            OwnServer server = withToken ? guarded : open;
            RequestHead head = server.HeadOf("/write?precision=ms", withToken ? secret : null);
            double before = server.ProcessorSeconds;
            server.OnConnectionsAsync(Connections, (number, connection) =>
            {
                for (int i = 0; i < Requests; i++)
                {
                    connection.Expect(204, head, bodies[number]);
                }
            }).GetAwaiter().GetResult();
            return [Connections * Requests * Lines * HostLines.Fields / 1e6 / (server.ProcessorSeconds - before)];
        }
    }
}
