using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.EndToEnd.Tests;

/// <summary>Runs this project's servers on a <see cref="TestMachine"/> each, drawn from the run's seed and the test's name.</summary>
[SetUpFixture]
public sealed partial class DrawnMachines
{
    /// <summary>The category of tests that measure, or arrange the surroundings of their servers themselves.</summary>
    public const string Off = "PlainMachine";

    private static readonly ConcurrentDictionary<string, int> Starts = []; // by data directory

    [OneTimeSetUp]
    public void Enable() => ServerProcess.PrepareMachine = Prepare;

    private static (string[] Command, IDisposable? Machine) Prepare(string dataDirectory, string[] arguments)
    {
        TestContext.TestAdapter test = TestContext.CurrentContext.Test;
        string[] parts = Path.GetRelativePath(Path.GetTempPath(), dataDirectory).Split(Path.DirectorySeparatorChar);
        if (!OperatingSystem.IsLinux() || test.AllCategories().Contains(Off) || !TemporaryName().IsMatch(parts[0]))
        {
            return ([], null);
        }

        bool isUnprivileged = RandomOf(test.ClassName ?? "").Next(4) > 0; // the servers of a fixture may share files, and so have the same user
        Random random = RandomOf($"{test.FullName} {string.Join('/', parts[1..])}");
        string[] homes = [.. TemporaryName().Matches(string.Join(' ', arguments)).Select(name => Path.Combine(Path.GetTempPath(), name.Value)).Distinct()];
        var machine = new TestMachine(dataDirectory, homes, random, isUnprivileged);
        return (machine.CommandOf(Starts.AddOrUpdate(dataDirectory, 0, (_, starts) => starts + 1)), machine);
    }

    private static Random RandomOf(string key) => new(BitConverter.ToInt32(SHA256.HashData(System.Text.Encoding.UTF8.GetBytes($"{TestSize.Seed} {key}"))));

    [GeneratedRegex("tsdb-test-[A-Za-z0-9]{6}")]
    private static partial Regex TemporaryName();
}
