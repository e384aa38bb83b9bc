using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.Json;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Tsdb.Differential.Tests.Releases.Generating;
using Tsdb.Differential.Tests.Releases.Host;
using Tsdb.Testing.Files;

namespace Tsdb.Differential.Tests.Releases;

/// <summary>One executable with many programs, compiled against one release. It runs with the assemblies of that or a later one.</summary>
internal sealed class CompiledPrograms
{
    private const string EntryPoint = """
        global using System; global using System.Collections.Generic; global using System.IO; global using System.Linq; global using System.Net.Http;
        global using System.Numerics; global using System.Text.Json.Serialization; global using System.Text.RegularExpressions;
        global using System.Threading; global using System.Threading.Tasks;
        global using Tsdb; global using Tsdb.Differential.Tests.Releases.Host; global using Tsdb.Model.Labels;
        ProgramHost.Run(args[0], args[1]);
        """;

    private const string RuntimeConfig = """
        { "runtimeOptions": { "framework": { "name": "Microsoft.NETCore.App", "version": "10.0.0" },
            "configProperties": { "System.GC.Concurrent": false, "System.Globalization.Invariant": true, "System.Runtime.TieredPGO": false,
                "System.Threading.ThreadPool.UnfairSemaphoreSpinLimit": 0 } } }
        """;

    private static readonly MetadataReference[] Framework =
    [
        .. References(RuntimeEnvironment.GetRuntimeDirectory(), "System.*.dll").Concat(References(AppContext.BaseDirectory, "Microsoft.Extensions.*.dll")),
    ];

    private readonly RandomProgram[] _programs;
    private readonly string _directory;

    public CompiledPrograms(RandomProgram[] programs, Release api, string directory)
    {
        (_programs, _directory) = (programs, directory);
        string[] host = Directory.GetFiles(Path.Combine(RepositoryPaths.Root, "tests/Tsdb.Differential.Tests/Releases/Host"));
        IEnumerable<MetadataReference> libraries = api.Libraries.SelectMany(path => References(path, "Tsdb.*.dll"))
            .DistinctBy(reference => Path.GetFileName(reference.FilePath));
        var compilation = CSharpCompilation.Create(
            "Programs",
            programs.Select(program => program.Source).Concat(host.Select(File.ReadAllText)).Append(EntryPoint)
                .Select(source => CSharpSyntaxTree.ParseText(source)),
            [.. Framework, .. libraries],
            new CSharpCompilationOptions(OutputKind.ConsoleApplication, nullableContextOptions: NullableContextOptions.Enable));
        IEnumerable<string> errors =
            from error in compilation.Emit(Path.Combine(directory, "Programs.dll")).Diagnostics
            where error.Severity == DiagnosticSeverity.Error
            select $"{error} in {error.Location.SourceTree?.GetText().Lines.GetLineFromPosition(error.Location.SourceSpan.Start)}";
        Assert.That(errors.ToList(), Is.Empty);
        File.WriteAllText(Path.Combine(directory, "Programs.runtimeconfig.json"), RuntimeConfig);
    }

    /// <summary>Runs all programs in one process, and returns their outcomes by scenario, program and step.</summary>
    public async Task<Dictionary<string, Outcome?[][]>> RunAsync(Release release, params Scenario[] scenarios)
    {
        (string jobPath, string resultPath) = (Path.Combine(_directory, $"{release.Version}.job"), Path.Combine(_directory, $"{release.Version}.result"));
        var job = new Job(release.Libraries, AppContext.BaseDirectory, scenarios, [.. _programs.Select(program => program.Plan)]);
        await File.WriteAllTextAsync(jobPath, JsonSerializer.Serialize(job));

        var start = new ProcessStartInfo("dotnet", ["Programs.dll", jobPath, resultPath]) { WorkingDirectory = _directory, RedirectStandardError = true };
        using Process process = Process.Start(start)!;
        string errors = await process.StandardError.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.That(process.ExitCode, Is.Zero, () => $"{release.Version}: {errors[Math.Max(0, errors.Length - 4000)..]}");

        JobResult result = JsonSerializer.Deserialize<JobResult>(await File.ReadAllTextAsync(resultPath))!;
        Assert.That(result.Version, Is.EqualTo(release.Version));
        return result.Outcomes;
    }

    private static IEnumerable<PortableExecutableReference> References(string directory, string pattern) =>
        Directory.GetFiles(directory, pattern).Where(path => !path.EndsWith(".Native.dll", StringComparison.Ordinal))
            .Select(path => MetadataReference.CreateFromFile(path));
}
