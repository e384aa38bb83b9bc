using System.Diagnostics;
using System.Runtime.InteropServices;
using Tsdb.Client;
using Tsdb.Testing.Files;

namespace Tsdb.EndToEnd.Tests.Clients.Api;

/// <summary>Compiles the program of the package's README to native code, with trim warnings as errors, and runs it.</summary>
public sealed class NativeAotTests
{
    [Test]
    public async Task Publish_ReadmeProgram_HasNoWarningsAndRuns()
    {
        LongForm.Require();
        using var directory = new TemporaryDirectory();
        string program = PrintedCommands.Blocks("src/Tsdb.Client/README.md", "csharp").Single();
        await File.WriteAllTextAsync(directory["Program.cs"], program.Replace("http://127.0.0.1:9201", SharedServer.Address, StringComparison.Ordinal));
        string resilience = System.Xml.Linq.XDocument.Load(Path.Combine(RepositoryPaths.Root, "Directory.Packages.props")).Descendants("PackageVersion")
            .Single(package => (string?)package.Attribute("Include") == "Microsoft.Extensions.Http.Resilience").Attribute("Version")!.Value;

        // Rooting the client analyzes all of it, not only what the program calls.
        await File.WriteAllTextAsync(directory["native.csproj"], $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>net10.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <InvariantGlobalization>true</InvariantGlobalization>
                <PublishAot>true</PublishAot>
                <TrimmerSingleWarn>false</TrimmerSingleWarn>
                <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
                <NuGetAudit>false</NuGetAudit>
              </PropertyGroup>
              <ItemGroup>
                <Reference Include="{typeof(TsdbClient).Assembly.Location}" />
                <Reference Include="{typeof(ITsdb).Assembly.Location}" />
                <PackageReference Include="Microsoft.Extensions.Http.Resilience" Version="{resilience}" />
                <TrimmerRootAssembly Include="Tsdb.Client" />
              </ItemGroup>
            </Project>
            """);
        await DotnetCommand.RunAsync(directory.Path, "publish", "-r", RuntimeInformation.RuntimeIdentifier, "-o", directory["out"]);

        using Process native = Process.Start(new ProcessStartInfo(Path.Combine(directory["out"], "native")) { RedirectStandardOutput = true })!;
        Assert.That((await native.StandardOutput.ReadToEndAsync()).Trim(), Is.EqualTo("{} 21.5"));
        await native.WaitForExitAsync();
        Assert.That(native.ExitCode, Is.Zero);
    }
}
