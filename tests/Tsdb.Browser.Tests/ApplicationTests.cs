using System.Security.Claims;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Browser.Tests;

/// <summary>The web UI as an application serves it, with <c>MapTsdb</c>.</summary>
public sealed class ApplicationTests : WebPageTest
{
    [Test]
    public async Task Application_WithItsOwnMetrics_HasWorkingPagesAndDashboards()
    {
        using var directory = new TemporaryDirectory();
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new() { EnvironmentName = "Development" });
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRouting()
            .AddTimeSeriesDatabase(options => options.DataDirectory = directory.Path)
            .AddTsdbMetrics(options => options.Interval = TimeSpan.FromSeconds(1));
        await using WebApplication app = builder.Build();
        app.MapGet("/orders", () => "none");
        app.MapTsdb("/tsdb", options => options.AllowDashboardChanges = true);
        await app.StartAsync();
        using var client = new HttpClient { BaseAddress = new Uri(app.Urls.Single()) };
        await Eventually.HoldsAsync(HasRateAsync, Eventually.MaxWait, () => "The application has no request rate.");

        await OpenAsync($"{client.BaseAddress}tsdb?page=server&range=5m");
        await Expect(Page.Locator("header nav a")).ToHaveTextAsync(["Query", "Dashboards", "Cardinality", "Activity"]);
        await Expect(Link("API")).ToHaveCountAsync(0);
        await Link("Activity").ClickAsync();
        await Link("Cardinality").ClickAsync();
        await ExpectTextAsync("http_server_request_duration_seconds_bucket");
        await Link("Dashboards").ClickAsync();
        await Page.Locator("main a", new() { HasText = "ASP.NET Core" }).ClickAsync();
        await Expect(Page.Locator("main td", new() { HasText = "/orders" })).ToBeVisibleAsync();
        await Expect(Page.Locator(".panel:has(:text-is('Request rate'), :text-is('Latency')) .plot")).ToHaveCountAsync(2);
        await CheckAppearanceAsync("application-dashboard");

        await NavigateAsync("?query=dotnet_assembly_count&range=5m");
        await Button("Add to dashboard").ClickAsync();
        await Field("Panel title").FillAsync("Assemblies");
        await Field("Dashboard title").FillAsync("Saved");
        await Button("Add panel").ClickAsync();
        await Expect(Button("Edit")).ToBeVisibleAsync();
        Assert.That(await client.GetStringAsync("/tsdb/api/v1/dashboards/saved"), Does.Contain("dotnet_assembly_count"));
        await ClosePageAsync();
        await app.StopAsync();

        async Task<bool> HasRateAsync()
        {
            await client.GetStringAsync("/orders");
            return (await client.GetStringAsync("/tsdb/api/v1/query?query=rate(http_server_request_duration_seconds_count[1m])>0")).Contains("/orders");
        }
    }

    [Test]
    public async Task Application_BehindAPrefixWithAStrictPolicyAndBearerTokens_AsksForOneAndWorks()
    {
        using var directory = new TemporaryDirectory();
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddDataProtection().UseEphemeralDataProtectionProvider();
        builder.Services.AddRouting().AddAuthorization().AddTimeSeriesDatabase(options => options.DataDirectory = directory.Path);
        builder.Services.AddAuthentication().AddBearerToken();
        await using WebApplication app = builder.Build();
        app.Use(StripPrefixAsync).UseRouting().UseAuthentication().UseAuthorization();
        app.MapGet("/token", () => Results.SignIn(new ClaimsPrincipal(new ClaimsIdentity([new Claim(ClaimTypes.Name, "Ada")], "test"))));
        app.MapTsdb("/tsdb").RequireAuthorization();
        await app.StartAsync();
        app.Services.GetRequiredService<ITsdb>().Write("level", 7);
        using var client = new HttpClient { BaseAddress = new Uri(app.Urls.Single()) };
        string token = (string)JsonNode.Parse(await client.GetStringAsync("/shop/token"))!["accessToken"]!;
        using HttpResponseMessage anonymous = await client.GetAsync("/shop/tsdb/api/v1/labels");
        Assert.That((int)anonymous.StatusCode, Is.EqualTo(401));

        ExpectConsoleErrors("401");
        await OpenAsync($"{client.BaseAddress}shop/tsdb?query=level&range=5m");
        await Field("Access token").FillAsync(token);
        await Button("Sign in").ClickAsync();
        await Expect(Page.Locator(".identity")).ToContainTextAsync("Ada");
        await RunAsync("level * 2");
        await ExpectTextAsync("14");
        await Expect(Page.Locator(".cm-scroller")).ToHaveCSSAsync("display", "flex");
        await CheckAppearanceAsync("application-bearer");
        await ClosePageAsync();
        await app.StopAsync();

        static Task StripPrefixAsync(HttpContext context, RequestDelegate next)
        {
            context.Request.Path = context.Request.Path.StartsWithSegments("/shop", StringComparison.Ordinal, out PathString rest) ? rest : "/outside";
            context.Response.OnStarting(() => Task.FromResult(context.Response.Headers.ContentSecurityPolicy = "default-src 'self'"));
            return next(context);
        }
    }
}
