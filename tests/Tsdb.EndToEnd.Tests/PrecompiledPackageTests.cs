using System.Diagnostics;
using System.Globalization;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Loader;
using Tsdb.Testing.Files;

namespace Tsdb.EndToEnd.Tests;

/// <summary>Packs a copy of the sources as the README does, which precompiles them, and uses the packages in each kind of deployment.</summary>
public sealed class PrecompiledPackageTests
{
    private const string Program = """
        using Tsdb;
        using Tsdb.Embedded;

        await using var db = await TimeSeriesDatabase.OpenTemporaryAsync();
        await db.WriteRecordsAsync(Enumerable.Range(0, 100).Select(index => new Step("a", DateTimeOffset.UnixEpoch.AddDays(index), index, "on")));
        Step? last = await db.ReadLatestRecordAsync<Step>(new() { Tags = { ["Room"] = "a" } });
        long sum = await db.QuerySqlAsync<long>("SELECT sum(value) FROM step").SingleAsync();
        await db.CompactAsync();
        if ((last?.Value, sum) != (99, 4950)) throw new InvalidDataException($"{last} {sum}");
        Console.WriteLine(System.Runtime.JitInfo.GetCompiledMethodCount());

        record Step([property: TsdbTag] string Room, DateTimeOffset Time, int Value, string State);
        """;

    private TemporaryDirectory? _directory;

    [OneTimeSetUp]
    public async Task PackAsync()
    {
        LongForm.Require();
        _directory = new TemporaryDirectory();
        IEnumerable<string> sources = ((string[])["src", "tools/packaging"])
            .SelectMany(name => Directory.EnumerateFiles(Path.Combine(RepositoryPaths.Root, name), "*", SearchOption.AllDirectories))
            .Concat(Directory.EnumerateFiles(RepositoryPaths.Root))
            .Select(path => Path.GetRelativePath(RepositoryPaths.Root, path))
            .Where(path => !path.Split(Path.DirectorySeparatorChar).Any(name => name is "bin" or "obj" or "node_modules" or ".git"));
        foreach (string path in sources)
        {
            string copy = Path.Combine(_directory["clone"], path);
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(Path.Combine(RepositoryPaths.Root, path), copy);
        }

        await DotnetCommand.RunAsync(_directory["clone"], "pack", "src/Tsdb.Embedded", "-c", "Release", "-o", _directory["feed"], "-p:RunAnalyzers=false");
    }

    [OneTimeTearDown]
    public void DeleteDirectory() => _directory?.Dispose();

    [Test]
    public async Task Build_WithPlainReference_RunsPrecompiledCode() =>
        Assert.That(await RunAsync(await BuildAsync("plain", "build")), Is.LessThan(5000), "The IL alone needs over 9,000 methods.");

    [Test]
    public async Task Build_LoadedAsSeveralPlugins_RunsEach()
    {
        string path = await BuildAsync("plugin", "build") + ".dll";
        foreach (bool isCollectible in (bool[])[false, false, true])
        {
            MethodInfo main = new PluginContext(path, isCollectible).LoadFromAssemblyPath(path).EntryPoint!;
            Assert.That(() => main.Invoke(null, [Array.Empty<string>()]), Throws.Nothing);
        }
    }

    [TestCase("PublishReadyToRun")]
    [TestCase("PublishSingleFile")]
    [TestCase("PublishTrimmed")]
    [TestCase("PublishAot")]
    public async Task Publish_InAnyMode_Runs(string property) =>
        await RunAsync(await BuildAsync(property, "publish", "-r", RuntimeInformation.RuntimeIdentifier, $"-p:{property}=true"));

    // Returns the number of methods that were compiled at run time.
    private static async Task<int> RunAsync(string executable)
    {
        using Process app = Process.Start(new ProcessStartInfo(executable) { RedirectStandardOutput = true })!;
        string output = await app.StandardOutput.ReadToEndAsync();
        await app.WaitForExitAsync();
        Assert.That(app.ExitCode, Is.Zero);
        return int.Parse(output, CultureInfo.InvariantCulture);
    }

    // Returns the path of the executable.
    private async Task<string> BuildAsync(string name, params string[] command)
    {
        string project = Directory.CreateDirectory(_directory![name]).FullName;
        await File.WriteAllTextAsync(Path.Combine(project, "Program.cs"), Program);
        await File.WriteAllTextAsync(Path.Combine(project, "app.csproj"), $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>net11.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <Nullable>enable</Nullable>
                <NuGetAudit>false</NuGetAudit>
                <RestoreAdditionalProjectSources>{_directory["feed"]}</RestoreAdditionalProjectSources>
                <RestorePackagesPath>{_directory["cache"]}</RestorePackagesPath>
              </PropertyGroup>
              <ItemGroup>
                <PackageReference Include="Tsdb.Embedded" Version="{typeof(ITsdb).Assembly.GetName().Version!.ToString(3)}" />
              </ItemGroup>
            </Project>
            """);
        await DotnetCommand.RunAsync(project, [.. command, "-c", "Release", "-o", "out"]);
        return Path.Combine(project, "out", "app");
    }

    private sealed class PluginContext(string path, bool isCollectible) : AssemblyLoadContext(isCollectible)
    {
        private readonly AssemblyDependencyResolver _resolver = new(path);

        protected override Assembly? Load(AssemblyName assemblyName) =>
            _resolver.ResolveAssemblyToPath(assemblyName) is { } file ? LoadFromAssemblyPath(file) : null;
    }
}
