using System.Collections.Concurrent;
using System.Security.Cryptography;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.EndToEnd.Tests;

/// <summary>Runs this project's servers on a <see cref="TestMachine"/> each, drawn from the run's seed and the test's name.</summary>
[SetUpFixture]
public sealed class DrawnMachines
{
    /// <summary>The category of tests that measure, or arrange the surroundings of their servers themselves.</summary>
    public const string Off = "PlainMachine";

    private static readonly ConcurrentDictionary<string, int> Starts = []; // by data directory

    [OneTimeSetUp]
    public void Enable() => ServerProcess.PrepareMachine = Prepare;

    private static (string[] Command, IDisposable? Machine) Prepare(string dataDirectory)
    {
        TestContext.TestAdapter test = TestContext.CurrentContext.Test;
        string[] parts = Path.GetRelativePath(Path.GetTempPath(), dataDirectory).Split(Path.DirectorySeparatorChar);
        if (!OperatingSystem.IsLinux() || test.AllCategories().Contains(Off) || !parts[0].StartsWith("tsdb-test-", StringComparison.Ordinal))
        {
            return ([], null);
        }

        bool isUnprivileged = RandomOf(test.ClassName ?? "").Next(4) > 0; // the servers of a fixture may share files, and so have the same user
        Random random = RandomOf($"{test.FullName} {string.Join('/', parts[1..])}");
        var machine = new TestMachine(dataDirectory, Path.Combine(Path.GetTempPath(), parts[0]), random, isUnprivileged);
        return (machine.CommandOf(Starts.AddOrUpdate(dataDirectory, 0, (_, starts) => starts + 1)), machine);
    }

    private static Random RandomOf(string key) => new(BitConverter.ToInt32(SHA256.HashData(System.Text.Encoding.UTF8.GetBytes($"{TestSize.Seed} {key}"))));
}
