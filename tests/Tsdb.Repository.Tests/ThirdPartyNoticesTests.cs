using System.Text.Json.Nodes;

namespace Tsdb.Repository.Tests;

/// <summary>The notices name exactly the third-party packages that are shipped, according to the lock files.</summary>
public sealed class ThirdPartyNoticesTests
{
    private const string NoticesPath = "tools/packaging/THIRD-PARTY-NOTICES.txt";

    // The server and the tool reference every other library.
    private static readonly string[] Programs = ["src/Tsdb.Server", "tools/Tsdb.Tool", "src/Tsdb.Client"];
    private static readonly string[] BuildTools =
        ["Microsoft.CodeAnalysis.BannedApiAnalyzers", "Microsoft.CodeAnalysis.PublicApiAnalyzers", "Microsoft.NET.ILLink.Tasks", "vite"];

    private static string[] Notices => File.ReadAllLines(Path.Combine(Repository.Root, NoticesPath));

    [Test]
    public void Notices_ListEveryShippedNuGetPackage()
    {
        IEnumerable<string> shipped =
            from program in Programs
            from target in Read($"{program}/packages.lock.json")["dependencies"]!.AsObject()
            from package in target.Value!.AsObject()
            where (string?)package.Value!["type"] != "Project"
            select package.Key;

        Assert.That(ValuesOf("NuGet"), Is.EquivalentTo(shipped.Except(BuildTools)), $"Update {NoticesPath}.");
    }

    [Test]
    public void Notices_ListEveryNpmPackageOfTheWebPage()
    {
        JsonNode packages = Read("src/Tsdb.AspNetCore/Ui/package-lock.json")["packages"]!;
        var shipped = new HashSet<string>();
        AddDependenciesOf(packages[""]!);

        Assert.That(ValuesOf("npm"), Is.EquivalentTo(shipped), $"Update {NoticesPath}.");

        void AddDependenciesOf(JsonNode package)
        {
            foreach (string name in package["dependencies"]?.AsObject().Select(dependency => dependency.Key).Except(BuildTools) ?? [])
            {
                if (shipped.Add(name))
                {
                    AddDependenciesOf(packages[$"node_modules/{name}"]!);
                }
            }
        }
    }

    [Test]
    public void Notices_HaveTheTextOfEveryLicenseTheyName() =>
        Assert.That(Notices, Is.SupersetOf(ValuesOf("License").Distinct().Select(license => $"=== {license} ===")));

    private static JsonNode Read(string path) => JsonNode.Parse(File.ReadAllText(Path.Combine(Repository.Root, path)))!;

    private static IEnumerable<string> ValuesOf(string field) =>
        Notices.Where(line => line.StartsWith($"  {field}: ", StringComparison.Ordinal)).Select(line => line.Split(": ")[1]);
}
