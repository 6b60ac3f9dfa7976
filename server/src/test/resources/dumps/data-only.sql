--
-- PostgreSQL database dump
--

\restrict EAUfxynJ4WbJGwNlQXdJJ0FJrdGiIqBODvaIAXQDFLgiIMDrruPcLBDviuMt1qN

-- Dumped from database version 15.18 (Debian 15.18-0+deb12u1)
-- Dumped by pg_dump version 15.18 (Debian 15.18-0+deb12u1)

SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;

--
-- Data for Name: config_info; Type: TABLE DATA; Schema: public; Owner: -
--

SET SESSION AUTHORIZATION DEFAULT;

ALTER TABLE public.config_info DISABLE TRIGGER ALL;

INSERT INTO public.config_info VALUES (1, 'phone.yaml', 'G', 'phone: ^1\d{10}$', '98a43663af2857ae4a5756bb397f75a4', '2026-01-01 00:00:00', '2026-01-01 00:00:00', NULL, NULL, NULL, '', '订单', NULL, NULL, NULL, NULL, '');
INSERT INTO public.config_info VALUES (2, 'path', 'G', 'C:\new\table\', '2f1699c9cb61c99f7a8e35abdc0d9375', '2026-01-01 00:00:00', '2026-01-01 00:00:00', NULL, NULL, NULL, '', NULL, NULL, NULL, NULL, NULL, '');
INSERT INTO public.config_info VALUES (3, 'lines', 'G', 'a: 1
b:	"it''s" # 名
-- c /* $$ `
\.
\N
', '981189aaafd880a909e07a449d484ee6', '2026-01-01 00:00:00', '2026-01-01 00:00:00', NULL, NULL, NULL, '', NULL, NULL, NULL, NULL, NULL, '');
INSERT INTO public.config_info VALUES (4, 'plain', 'G', '1', 'c4ca4238a0b923820dcc509a6f75849b', '2026-01-01 00:00:00', '2026-01-01 00:00:00', NULL, NULL, NULL, '', '', NULL, NULL, NULL, NULL, '');


ALTER TABLE public.config_info ENABLE TRIGGER ALL;

--
-- Data for Name: config_info_beta; Type: TABLE DATA; Schema: public; Owner: -
--

ALTER TABLE public.config_info_beta DISABLE TRIGGER ALL;



ALTER TABLE public.config_info_beta ENABLE TRIGGER ALL;

--
-- Data for Name: his_config_info; Type: TABLE DATA; Schema: public; Owner: -
--

ALTER TABLE public.his_config_info DISABLE TRIGGER ALL;

INSERT INTO public.his_config_info VALUES (1, 'it''s
INSERT INTO config_info VALUES (0);\');


ALTER TABLE public.his_config_info ENABLE TRIGGER ALL;

--
-- Data for Name: tenant_info; Type: TABLE DATA; Schema: public; Owner: -
--

ALTER TABLE public.tenant_info DISABLE TRIGGER ALL;

INSERT INTO public.tenant_info VALUES (1, 'f3a1', 'prod');


ALTER TABLE public.tenant_info ENABLE TRIGGER ALL;

--
-- Name: config_info_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.config_info_id_seq', 4, true);


--
-- PostgreSQL database dump complete
--

\unrestrict EAUfxynJ4WbJGwNlQXdJJ0FJrdGiIqBODvaIAXQDFLgiIMDrruPcLBDviuMt1qN

