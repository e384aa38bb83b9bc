using System.Globalization;
using System.Text;
using System.Text.Json;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>Writes consecutive samples on one connection, and tracks which were sent and which were acknowledged.</summary>
internal sealed class CrashWriter(int round, int connection)
{
    private const int LinesPerRequest = 40;
    private const long FirstSecond = 1_700_000_000;

    /// <summary>A time in seconds that is later than every sample.</summary>
    public const double AfterAllSeconds = FirstSecond + 1_000_000;

    /// <summary>The number of samples sent, acknowledged or not.</summary>
    public int Sent { get; private set; }

    /// <summary>The number of acknowledged samples.</summary>
    public int Acknowledged { get; private set; }

    /// <summary>Writes until a request fails; releases the semaphore for each acknowledged request.</summary>
    public async Task RunAsync(ServerProcess server, SemaphoreSlim acknowledged)
    {
        while (true)
        {
            // Resend unacknowledged samples, as a client would.
            var lines = new StringBuilder();
            for (int i = Acknowledged; i < Acknowledged + LinesPerRequest; i++)
            {
                lines.Append(CultureInfo.InvariantCulture, $"crash,round={round},connection={connection} value={i} {FirstSecond + i}000000000\n");
            }

            Sent = Acknowledged + LinesPerRequest;
            try
            {
                if (await server.WriteAsync(lines.ToString()) != 204)
                {
                    return;
                }
            }
            catch (Exception error) when (CrashLoad.IsCausedByKill(error))
            {
                return; // the server was killed
            }

            Acknowledged = Sent;
            acknowledged.Release();
        }
    }

    /// <summary>Returns the indexes of the stored samples, and asserts that each has its original value and timestamp.</summary>
    /// <param name="result">The series of the round.</param>
    public List<int> Find(JsonElement result)
    {
        string own = connection.ToString(CultureInfo.InvariantCulture);
        var present = new List<int>();
        foreach (JsonElement point in result.EnumerateArray()
            .Where(series => series.GetProperty("metric").GetProperty("connection").GetString() == own)
            .SelectMany(series => series.GetProperty("values").EnumerateArray()))
        {
            int index = int.Parse(point[1].GetString()!, CultureInfo.InvariantCulture);
            Assert.That(point[0].GetDouble(), Is.EqualTo(FirstSecond + index));
            present.Add(index);
        }

        return present;
    }
}
